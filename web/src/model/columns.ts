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

/** Calls visit with the UUID of each node and a function that reads its fields. */
export function eachNode(fleet: Fleet, visit: (uuid: string, field: (name: string) => unknown) => void) {
  const decoders = new Map(Object.entries(fleet.columns).map(([name, column]) => [name, decoder(column)]));
  for (let row = 0; row < fleet.count; row++) {
    const hex = fleet.uuids.slice(row * 32, row * 32 + 32);
    const uuid = `${hex.slice(0, 8)}-${hex.slice(8, 12)}-${hex.slice(12, 16)}-${hex.slice(16, 20)}-${hex.slice(20)}`;
    visit(uuid, (name) => decoders.get(name)?.(row));
  }
}
