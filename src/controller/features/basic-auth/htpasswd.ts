// Reads users from a Secret. A problem never quotes the data, not even a user name.
import { base64Decode, base64Encode } from 'rendergate';
import type { User } from './model.js';

/** `problem` continues "Secret NAME ...". */
interface UsersProblem {
  problem: string;
  fix: string;
  isEmpty?: true;
}

export interface Users {
  users: User[];
  skipped: UsersProblem[];
}

type Entry = User & { place: string };

const REHASH = 'hash the password again with bcrypt: htpasswd -nB -C 5 USER';

// The unit of cost is bcrypt with cost 5, or 5,000 rounds of SHA-crypt.
const MILLISECONDS_PER_UNIT = 2;
/** A hash up to this cost is cheap enough to compute for every request. */
const MAX_CHEAP_COST = 8;
const MAX_BCRYPT_COST = 32;
// HAProxy computes one hash for each user of a userlist when it loads. apr1 users are not in the userlist.
const MAX_CHEAP_TOTAL = 200;
export const MAX_COSTLY_TOTAL = 32 * MAX_BCRYPT_COST;
const MAX_USERS = 2000;
/** One more than the limit shows that there are too many. The rest is not parsed. */
const MAX_ENTRIES = MAX_USERS + 1;

/**
 * @param format `auth-file` or `auth-map`.
 * @param hasLua Whether basic-auth.lua is loaded. apr1 and costly hashes need it.
 */
export function readUsers(data: Record<string, unknown>, format: string, hasLua: boolean): Users | UsersProblem {
  const entries = format === 'auth-map' ? mapEntries(data) : fileEntries(data['auth']);
  if (entries.length === 0) {
    return {
      problem: 'has no users',
      fix: 'put an htpasswd file in the key "auth", or use auth-map with a key for each user',
      isEmpty: true,
    };
  }
  const users: User[] = [];
  const skipped: UsersProblem[] = [];
  const names = new Set<string>();
  const left = { cheap: MAX_CHEAP_TOTAL, costly: MAX_COSTLY_TOTAL };
  for (const entry of entries.slice(0, MAX_USERS)) {
    const { name, hash } = entry;
    // Only a user's first line counts, even if it is skipped: a later one may have a replaced password.
    if (names.has(name)) continue;
    names.add(name);
    const problem = problemOf(entry, hasLua) ?? charge(entry, left);
    if (problem) skipped.push(problem);
    else users.push({ name, hash });
  }
  const excess = entries[MAX_USERS];
  if (excess) skipped.push({ problem: `has too many users from ${excess.place} on`, fix: `keep at most ${MAX_USERS}` });
  return users.length === 0 && skipped[0] ? skipped[0] : { users, skipped };
}

function problemOf({ name, hash, place }: Entry, hasLua: boolean): UsersProblem | undefined {
  if (!/^[\p{L}\p{N}_.@+=$!~' -]{1,128}$/u.test(name)) {
    return { problem: `has an invalid user name in ${place}`, fix: 'use up to 128 letters, digits and _.@+-' };
  }
  const cost = costOf(hash);
  if (cost === undefined) {
    return { problem: `has a hash that HAProxy cannot verify, such as {SHA} or plain text, in ${place}`, fix: REHASH };
  }
  if (cost > (hash.startsWith('$2') ? MAX_BCRYPT_COST : MAX_CHEAP_COST)) {
    return { problem: `has a hash that is too costly (over bcrypt cost 10 or 40000 rounds) in ${place}`, fix: REHASH };
  }
  if (!hasLua && (isApr1(hash) || cost > MAX_CHEAP_COST)) {
    return { problem: `has apr1 or bcrypt above cost 8 in ${place}, but Lua is off in this cluster`, fix: REHASH };
  }
  return undefined;
}

/** Takes the hash's cost from what is left, if it fits. */
function charge({ hash, place }: Entry, left: { cheap: number; costly: number }): UsersProblem | undefined {
  const cost = isApr1(hash) ? 0 : Math.max(costOf(hash) ?? 0, 1);
  const budget = cost > MAX_CHEAP_COST ? 'costly' : 'cheap';
  if (cost > left[budget]) {
    return {
      problem: `has too many users in ${place}`,
      fix: 'keep at most 200 with bcrypt cost 5, or 32 with cost 10',
    };
  }
  left[budget] -= cost;
  return undefined;
}

export function isApr1(hash: string): boolean {
  return hash.startsWith('$apr1$');
}

/** The cost of the hashes that are not cheap. */
export function costlyTotal(users: User[]): number {
  const costs = users.map(({ hash }) => costOf(hash) ?? 0);
  return costs.reduce((sum, cost) => sum + (cost > MAX_CHEAP_COST ? cost : 0), 0);
}

/** The map that basic-auth.lua reads: from the name in Base64 to "MILLISECONDS,HASH". */
export function usersMap(users: User[]): string {
  const duration = (hash: string) => Math.ceil(MILLISECONDS_PER_UNIT * (costOf(hash) ?? 1));
  return users.map(({ name, hash }) => `${base64Encode(name)} ${duration(hash)},${hash}\n`).join('');
}

function fileEntries(encoded: unknown): Entry[] {
  return decode(encoded)
    .split('\n')
    .values()
    .flatMap((line, i) => {
      if (/^\s*(#|$)/.test(line)) return [];
      const [name = '', hash = ''] = line.trim().split(':', 2);
      return [{ name, hash, place: `line ${i + 1}` }];
    })
    .take(MAX_ENTRIES)
    .toArray();
}

function mapEntries(data: Record<string, unknown>): Entry[] {
  return Object.keys(data)
    .sort()
    .slice(0, MAX_ENTRIES)
    .map((name, i) => ({ name, hash: decode(data[name]).trim(), place: `key ${i + 1}` }));
}

function decode(encoded: unknown): string {
  return typeof encoded === 'string' ? base64Decode(encoded) : '';
}

/** Undefined unless the hash is apr1, or one that crypt(3) verifies: bcrypt, SHA-crypt, MD5-crypt or DES. */
function costOf(hash: string): number | undefined {
  if (/^\$apr1\$[./+A-Za-z0-9]{1,8}\$[./A-Za-z0-9]{22}$/.test(hash)) return 2;
  const bcrypt = /^\$2[aby]\$(0[4-9]|[1-3]\d)\$[./A-Za-z0-9]{53}$/.exec(hash);
  if (bcrypt) return 2 ** (Number(bcrypt[1]) - 5);
  const sha = /^\$([56])\$(?:rounds=([1-9]\d{3,8})\$)?[./+A-Za-z0-9]{1,16}\$([./A-Za-z0-9]+)$/.exec(hash);
  if (sha) return sha[3]?.length === (sha[1] === '5' ? 43 : 86) ? Number(sha[2] ?? 5000) / 5000 : undefined;
  return /^(\$1\$[./A-Za-z0-9]{1,8}\$[./A-Za-z0-9]{22}|[./A-Za-z0-9]{13})$/.test(hash) ? 1 : undefined;
}
