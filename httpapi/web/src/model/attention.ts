// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { commonSubnet } from "./bmc";
import { groupBy } from "./collections";
import { some } from "./format";
import { firstLine } from "./message";
import { rackName } from "./place";
import type { Row } from "./row";
import type { Status } from "./status";

/** One line of the attention list: a node, or several with the same cause. */
export interface Trouble {
  cause: string;
  title: string;
  message: string;
  /** The network of all BMCs, if several have stopped answering. */
  subnet: string;
  status: Status;
  rows: Row[];
}

/** Fewer nodes than this are listed one by one. */
const MIN_GROUP = 3;

/** Names the critical problems that nobody has acknowledged, or returns "". A cause that is critical elsewhere may be a warning here. */
const alarmOf = (row: Row) => (row.health === "critical" ? row.alarms.join(" · ") : "");

function reasonOf(row: Row, alarm: string): string {
  if (row.status === "fault")
    return row.error || row.maintenanceReason || row.fault || (row.phase === "fault" ? row.provision : "power error");
  if (row.keptOff && row.power !== "power off" && !row.targetPower) return row.error || "Kept off, but not off yet.";
  if (row.held) return row.stayedOff ? "It ran before, and has stayed off. Request a power-on, or a power-off to leave it so." : "";
  if (row.status === "moving") return alarm;
  return row.overdue ? "The BMC has stopped confirming the power state." : alarm || row.error;
}

/** Says why a node needs attention, or returns "". */
export const problemOf = (row: Row) => reasonOf(row, alarmOf(row));

/** Says the same without the broken parts, for a page that lists those anyway. */
export const failureOf = (row: Row) => reasonOf(row, "");

/** Drops the node's own UUID and the phase from the start of a message. A command that it suggests later keeps the UUID. */
export const withoutContext = (row: Row, message: string) => message.replace(`node ${row.uuid}`, "node").replace(/ in phase "[^"]*"/, "");

/** Drops context, details and the power sync's preamble from a message, so that the reason fits into a short line. */
export const brief = (row: Row, message: string) =>
  firstLine(
    withoutContext(row, message)
      .replaceAll(` ${row.uuid}`, "")
      .replace(/During sync_power_state, .{1,300}? Error: /g, ""),
  );

/** The cause under which the conductor lists a silent BMC among the problems. */
const SILENT = "BMC: does not answer";

const isSilent = (row: Row) => row.fault === "power failure" && row.causes.includes(SILENT);

/** Puts the cause before the power sync's long account of a silent BMC. */
export const causeFirst = (row: Row, problem: string) => (isSilent(row) ? `The BMC does not answer. Details: ${problem}` : problem);

/** Reduces a problem to the words that other nodes with the same cause share. */
function gist(row: Row, problem: string): string {
  if (problem === alarmOf(row)) return problem;
  const words = brief(row, problem).split(/[^\w-]+/);
  return words.filter((word) => word !== row.name && !/\d/.test(word)).join(" ");
}

const causes = new WeakMap<Row, { problem: string; cause: string }>();

/** Returns words that are equal for problems that differ only in node name, UUIDs and numbers. */
export function causeOf(row: Row): string {
  const message = problemOf(row);
  if (!message) return "";
  // A silent BMC's message depends on what it was being asked.
  const problem = isSilent(row) ? "no answer" : message;
  const known = causes.get(row);
  if (known?.problem === problem) return known.cause;
  const cause = gist(row, problem).trim().toLowerCase() || "other";
  causes.set(row, { problem, cause });
  return cause;
}

function trouble(cause: string, rows: Row[]): Trouble {
  const names = rows.length === 1 ? [rows[0].name] : [...new Set(rows.map((row) => rackName(row) || row.name))];
  const silent = rows.length > 1 && (rows[0].overdue || rows[0].fault === "power failure");
  return {
    cause,
    rows,
    title: some(names, 2),
    message: brief(rows[0], problemOf(rows[0])),
    subnet: silent ? commonSubnet(rows.map((row) => row.bmc ?? "")) : "",
    status: rows[0].overdue ? rows[0].status : "fault",
  };
}

/** Lists the fleet's problems, the most widespread first. */
export function troubles(rows: Row[]): Trouble[] {
  return [...groupBy(rows.filter(problemOf), causeOf)]
    .flatMap(([cause, group]) => (group.length >= MIN_GROUP ? [trouble(cause, group)] : group.map((row) => trouble(cause, [row]))))
    .sort((a, b) => b.rows.length - a.rows.length);
}
