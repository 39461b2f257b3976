// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// The order of firmware versions. It is that of internal/fwversion, so that a search and a job pick the same nodes.

import { compare } from "./collections";

const runsOf = (version: string) => (version.toLowerCase().match(/\d+|[a-z]+/g) ?? []).map((run) => run.replace(/^0+(?=\d)/, ""));
const isNumber = (run: string) => /^\d/.test(run);

function compareRuns(a: string, b: string): number {
  if (isNumber(a) !== isNumber(b)) return isNumber(a) ? 1 : -1;
  return (isNumber(a) && a.length - b.length) || compare(a, b);
}

function compareVersions(a: string, b: string): number {
  const [left, right] = [runsOf(a), runsOf(b)];
  const shared = Math.min(left.length, right.length);
  for (let n = 0; n < shared; n++) {
    const order = compareRuns(left[n], right[n]);
    if (order) return order;
  }
  const goesOn = (runs: string[]) => Number(runs.slice(shared).some((run) => run !== "0"));
  return goesOn(left) - goesOn(right);
}

const withoutV = (version: string) => version.replace(/^v(?=\d)/i, "");
const numberIn = (version: string) => /\d+\.\d\S*/.exec(version)?.[0] ?? withoutV(version);

/** Compares a node's version with one that the user wrote. Against a bare number, "U30 v2.54 (04/2022)" counts as 2.54. */
export function versionOrder(found: string, operand: string): number {
  const wanted = withoutV(operand);
  if (!isNumber(wanted)) return compareVersions(found, wanted);
  return compareVersions(numberIn(found), numberIn(wanted));
}
