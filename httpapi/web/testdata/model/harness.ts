// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { Row } from "../../src/model/row";

/** The outcome of each test by name: its error, or "". */
export const results: Record<string, string> = {};

/** Runs a test at once. */
export function test(name: string, body: () => void) {
  try {
    body();
    results[name] = "";
  } catch (error) {
    results[name] = String(error);
  }
}

/** Compares two values as JSON. */
export function equal(actual: unknown, expected: unknown, context = "") {
  const [found, wanted] = [JSON.stringify(actual), JSON.stringify(expected)];
  if (found !== wanted) throw new Error(`${context} wanted ${wanted}, found ${found}`);
}

/** Makes an available node that is on, unless the fields say otherwise. */
export function node(name: string, fields: Record<string, unknown> = {}): Row {
  const all: Record<string, unknown> = { name, power_state: "power on", provision_state: "available", ...fields };
  const row = new Row(`uuid-of-${name}`);
  row.update(all);
  return row;
}

export const names = (rows: { name: string }[]) => rows.map((row) => row.name).join(" ");
