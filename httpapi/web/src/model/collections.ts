// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

/** Groups items by key, in order of first appearance. */
export function groupBy<T, K>(items: T[], keyOf: (item: T) => K): Map<K, T[]> {
  const groups = new Map<K, T[]>();
  let lastKey: K | undefined;
  let group: T[] | undefined;
  for (let n = 0; n < items.length; n++) {
    const key = keyOf(items[n]);
    // Neighbours mostly share their key, which saves the lookup.
    if (key !== lastKey) group = groups.get((lastKey = key));
    if (!group) groups.set(key, (group = []));
    group.push(items[n]);
  }
  return groups;
}

/** Orders strings by code unit and numbers by value. */
export const compare = <T extends string | number>(a: T, b: T) => (a < b ? -1 : a > b ? 1 : 0);

const isDigit = (code: number) => code >= 48 && code <= 57;

function endOfNumber(name: string, at: number): number {
  while (at < name.length && isDigit(name.charCodeAt(at))) at++;
  return at;
}

/** Orders "n2" before "n10": of two numbers, the shorter comes first. It allocates nothing, because it sorts the whole fleet. */
export function compareNames(a: string, b: string): number {
  const shorter = Math.min(a.length, b.length);
  let at = 0;
  while (at < shorter && a.charCodeAt(at) === b.charCodeAt(at)) at++;
  if (at === shorter) return a.length - b.length;
  return endOfNumber(a, at) - endOfNumber(b, at) || a.charCodeAt(at) - b.charCodeAt(at);
}

/** Groups items by key, in natural order of the keys. */
export function sortedGroups<T>(items: T[], keyOf: (item: T) => string): [string, T[]][] {
  return [...groupBy(items, keyOf)].sort(([a], [b]) => compareNames(a, b));
}

/** Limits a value to a range. */
export const clamp = (value: number, low: number, high: number) => Math.max(low, Math.min(high, value));
