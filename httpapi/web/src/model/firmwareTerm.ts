// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Terms on firmware versions. They mean what those of package selector mean.

import { versionsOf } from "./hardware";
import { namePattern } from "./names";
import type { Row } from "./row";
import { isVersion, versionOrder } from "./version";

/** Whether a version or a node fits a term; undefined if its versions cannot be compared. */
type Verdict = boolean | undefined;

/** The signs of a difference that each comparison accepts. */
export const COMPARISONS: Record<string, number[]> = { "<": [-1], "<=": [-1, 0], ">": [1], ">=": [0, 1] };

/** One value of a term. */
export interface Value {
  text: string;
  isPattern: boolean;
}

/** Compiles the test of one version. Patterns and values without a digit are compared as text. */
function versionTest(operator: string, values: Value[]): (version: string) => Verdict {
  const signs = COMPARISONS[operator] ?? [0];
  const isText = ({ text, isPattern }: Value) => !(operator in COMPARISONS) && (isPattern || !isVersion(text));
  const written = values.filter((value) => !isText(value));
  const texts = values.filter(isText).map(({ text, isPattern }) => (isPattern ? namePattern(text) : (version: string) => version === text));
  return (version) => {
    const orders = written.map(({ text }) => versionOrder(version, text));
    if (texts.some((fits) => fits(version)) || orders.some((order) => signs.includes(order))) return true;
    return orders.length > 0 && orders.every(Number.isNaN) ? undefined : false;
  };
}

/** Compiles a term on a component. A fleet has few distinct versions, so each is tested once. */
export function firmwareTerm(component: string, operator: string, values: Value[]): (row: Row) => Verdict {
  const fits = versionTest(operator, values);
  const known = new Map<string, Verdict>();
  const test = (version: string) => (known.has(version) ? known : known.set(version, fits(version.toLowerCase()))).get(version);
  const wantsUnknown = !(operator in COMPARISONS) && values.some(({ text }) => text === "");
  return (row) => {
    const verdicts = versionsOf(row.machine.firmware, component).map(test);
    const found = verdicts.length ? verdicts.includes(true) : wantsUnknown;
    if (found) return operator !== "!=";
    if (operator === "!=") return verdicts.length === 0 || verdicts.includes(false) || undefined;
    return verdicts.includes(undefined) ? undefined : false;
  };
}
