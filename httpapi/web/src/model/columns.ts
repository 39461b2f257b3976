// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

/** One field of all nodes, encoded as docs/reference/NOTIFICATIONS.md describes. */
export type Column = { lines: string } | { values: unknown[]; width: number; codes: string };

/** The answer of GET /v1/x/fleet. */
export interface Fleet {
  revision: number;
  placement: string;
  count: number;
  uuids: string;
  columns: Record<string, Column>;
}

/** The fields of one node by name. */
export type Fields = Record<string, unknown>;

const DIGITS = new Uint8Array(128);
[..."ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/"].forEach((digit, value) => (DIGITS[digit.charCodeAt(0)] = value));

function decoder(column: Column): (row: number) => unknown {
  if ("lines" in column) {
    const lines = column.lines.split("\n");
    return (row) => lines[row] || null;
  }
  const { values, width, codes } = column;
  return (row) => {
    let code = 0;
    for (let at = row * width; at < (row + 1) * width; at++) code = code * 64 + DIGITS[codes.charCodeAt(at)];
    return values[code];
  };
}

/** Converts a UUID to the 32 digits by which the fleet names a node. */
export const idOf = (uuid: string) => uuid.replaceAll("-", "");

/** Reverses idOf. */
export const uuidOf = (id: string) => id.replace(/^(\w{8})(\w{4})(\w{4})(\w{4})(\w{12})$/, "$1-$2-$3-$4-$5");

/** Returns a function that decodes the nth node. It reuses one object, so a column with one value costs nothing for each node. */
export function nodeReader(fleet: Fleet): (n: number) => Fields & { id: string } {
  const columns = Object.entries(fleet.columns).map(([name, column]) => ({
    name,
    read: decoder(column),
    varies: "lines" in column || column.width > 0,
  }));
  const fields = Object.fromEntries([["id", ""], ...columns.map(({ name, read }) => [name, read(0)])]);
  const varying = columns.filter(({ varies }) => varies);
  return (n) => {
    fields.id = fleet.uuids.slice(n * 32, (n + 1) * 32);
    for (let at = 0; at < varying.length; at++) fields[varying[at].name] = varying[at].read(n);
    return fields;
  };
}
