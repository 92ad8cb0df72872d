// Reads users from a Secret. A problem never quotes the data, not even a user name.
import { base64Decode } from 'rendergate';
import type { User } from './model.js';

/** `problem` continues "Secret NAME ...". */
interface UsersProblem {
  problem: string;
  fix: string;
}

const REHASH = 'hash the password again with bcrypt: htpasswd -nB -C 5 USER';

// HAProxy computes a hash for every request, which blocks a thread, and one for every user when it loads.
// The unit is bcrypt with cost 5, or 5,000 rounds of SHA-crypt: a few milliseconds.
const MAX_HASH_COST = 8;
const MAX_TOTAL_COST = 200;

/** @param format `auth-file` or `auth-map`. */
export function readUsers(data: Record<string, unknown>, format: string): User[] | UsersProblem {
  const entries = format === 'auth-map' ? mapEntries(data) : fileEntries(data['auth']);
  if (entries.length === 0) {
    return {
      problem: 'has no users',
      fix: 'put an htpasswd file in the key "auth", or use auth-map with a key for each user',
    };
  }
  const users = new Map<string, User>();
  let total = 0;
  for (const { name, hash, place } of entries) {
    if (!/^[\p{L}\p{N}_.@+=$!~' -]{1,128}$/u.test(name)) {
      return { problem: `has an invalid user name in ${place}`, fix: 'use up to 128 letters, digits and _.@+-' };
    }
    const cost = costOf(hash);
    if (cost === undefined) {
      return { problem: `has a hash that HAProxy cannot verify, such as apr1 or {SHA}, in ${place}`, fix: REHASH };
    }
    if (cost > MAX_HASH_COST) {
      return { problem: `has a hash that is too costly (over bcrypt cost 8 or 40000 rounds) in ${place}`, fix: REHASH };
    }
    total += Math.max(cost, 1);
    if (total > MAX_TOTAL_COST) {
      return { problem: 'has too many users', fix: `keep at most ${MAX_TOTAL_COST} users, with bcrypt cost 5` };
    }
    if (!users.has(name)) users.set(name, { name, hash });
  }
  return [...users.values()];
}

function fileEntries(encoded: unknown): { name: string; hash: string; place: string }[] {
  return decode(encoded)
    .split('\n')
    .flatMap((line, i) => {
      if (/^\s*(#|$)/.test(line)) return [];
      const [name = '', hash = ''] = line.trim().split(':');
      return [{ name, hash, place: `line ${i + 1}` }];
    });
}

function mapEntries(data: Record<string, unknown>): { name: string; hash: string; place: string }[] {
  return Object.keys(data)
    .sort()
    .map((name, i) => ({ name, hash: decode(data[name]).trim(), place: `key ${i + 1}` }));
}

function decode(encoded: unknown): string {
  return typeof encoded === 'string' ? base64Decode(encoded) : '';
}

/** Undefined unless the hash is bcrypt, SHA-crypt, MD5-crypt or DES, which crypt(3) verifies. */
function costOf(hash: string): number | undefined {
  const bcrypt = /^\$2[aby]\$(0[4-9]|[1-3]\d)\$[./A-Za-z0-9]{53}$/.exec(hash);
  if (bcrypt) return 2 ** (Number(bcrypt[1]) - 5);
  const sha = /^\$([56])\$(?:rounds=([1-9]\d{3,8})\$)?[./+A-Za-z0-9]{1,16}\$([./A-Za-z0-9]+)$/.exec(hash);
  if (sha) return sha[3]?.length === (sha[1] === '5' ? 43 : 86) ? Number(sha[2] ?? 5000) / 5000 : undefined;
  return /^(\$1\$[./A-Za-z0-9]{1,8}\$[./A-Za-z0-9]{22}|[./A-Za-z0-9]{13})$/.test(hash) ? 1 : undefined;
}
