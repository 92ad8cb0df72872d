const SERVICE_ACCOUNT = /^(system:serviceaccount:[^:]+):[^:]+$/;

/**
 * The user that a review counts for in turns, shedding, retry delays and long reviews. A tenant can create any number of
 * service accounts, so those of a namespace are one user.
 */
export function scheduledUser(username: string): string {
  return username.replace(SERVICE_ACCOUNT, '$1:*');
}
