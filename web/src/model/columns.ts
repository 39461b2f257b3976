// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

/** One field of all nodes, encoded as docs/WATCH.md describes. */
export type Column = { lines: string } | { values: unknown[]; width: number; codes: string };

/** The answer of GET /v1/x/fleet. */
export interface Fleet {
  revision: number;
  placement: string;
  count: number;
  uuids: string;
  columns: Record<string, Column>;
}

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

/** Formats all UUIDs in one string, which saves nine small strings a node. */
function withHyphens({ uuids, count }: Fleet): string {
  const bytes = new Uint8Array(count * 36).fill("-".charCodeAt(0));
  for (let from = 0, to = 0; from < uuids.length; from++) {
    const digit = from % 32;
    if (digit === 8 || digit === 12 || digit === 16 || digit === 20) to++;
    bytes[to++] = uuids.charCodeAt(from);
  }
  return new TextDecoder().decode(bytes);
}

/** Calls visit with the UUID of each node and a function that reads its fields during the call. */
export function eachNode(fleet: Fleet, visit: (uuid: string, field: (name: string) => unknown) => void) {
  const decoders = new Map(Object.entries(fleet.columns).map(([name, column]) => [name, decoder(column)]));
  const uuids = withHyphens(fleet);
  let row = 0;
  const field = (name: string) => decoders.get(name)?.(row);
  for (; row < fleet.count; row++) visit(uuids.slice(row * 36, (row + 1) * 36), field);
}
