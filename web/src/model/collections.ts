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

/** Returns a key that sorts "n2" before "n10". Keys are much cheaper to compare than Intl.Collator is to call. */
export const naturalKey = (name: string) => name.replace(/\d+/g, (digits) => digits.padStart(8, "0"));

/** Groups items by key, in natural order of the keys. */
export function sortedGroups<T>(items: Iterable<T>, keyOf: (item: T) => string): [string, T[]][] {
  return [...groupBy(items, keyOf)]
    .map((group) => ({ group, order: naturalKey(group[0]) }))
    .sort((a, b) => compare(a.order, b.order))
    .map(({ group }) => group);
}

/** Limits a value to a range. */
export const clamp = (value: number, low: number, high: number) => Math.max(low, Math.min(high, value));
