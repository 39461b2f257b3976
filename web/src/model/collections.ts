// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

/** Groups items by key, in order of first appearance. */
export function groupBy<T>(items: Iterable<T>, keyOf: (item: T) => string): Map<string, T[]> {
  const groups = new Map<string, T[]>();
  for (const item of items) {
    const key = keyOf(item);
    const group = groups.get(key);
    if (group) group.push(item);
    else groups.set(key, [item]);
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
export function sortedGroups<T>(items: Iterable<T>, keyOf: (item: T) => string): [string, T[]][] {
  return [...groupBy(items, keyOf)].sort(([a], [b]) => compareNames(a, b));
}

/** Limits a value to a range. */
export const clamp = (value: number, low: number, high: number) => Math.max(low, Math.min(high, value));
