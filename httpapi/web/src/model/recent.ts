// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import type { Row } from "./row";
import { phaseOf, powerLabel } from "./status";

/** One line of the recent changes: the same thing has happened to one node or to several. */
export interface RecentLine {
  text: string;
  /** The times of the first and the latest change. */
  since: number;
  time: number;
  latest: Row;
  rows: Set<Row>;
}

const MAX_LINES = 12;

/** A line collects equal changes for this long. */
const COLLECT_MS = 60_000;

/** Describes a change of a node's states, or returns "". Of a provision operation only the start and the end count. */
export function describeChange(before: Pick<Row, "provision" | "keptOff" | "held" | "power">, after: Row): string {
  if (!before.provision) return "enrolled";
  const midway = after.phase === "moving" && phaseOf(before.provision) === "moving";
  if (before.provision !== after.provision && !midway) return `${before.provision} → ${after.provision}`;
  if (!before.keptOff !== !after.keptOff) return after.keptOff ? "kept off" : "no longer kept off";
  if (before.held !== after.held) return after.held ? after.fault || "maintenance set" : "maintenance cleared";
  return before.power !== after.power && !midway ? `power ${powerLabel(after.power)}` : "";
}

/** Adds a change to the lines, which are sorted newest first. */
export function recordChange(lines: RecentLine[], row: Row, text: string, time: number) {
  const at = lines.findIndex((line) => line.text === text && time - line.since < COLLECT_MS);
  const { since, rows } = at < 0 ? { since: time, rows: new Set<Row>() } : lines.splice(at, 1)[0];
  lines.unshift({ text, since, time, latest: row, rows: rows.add(row) });
  if (lines.length > MAX_LINES) lines.pop();
}
