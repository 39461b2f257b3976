// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import type { Cause, Obstacle, Plan } from "../api/types";
import type { Action } from "./actions";
import { count, dateTime } from "./format";
import { firstLine } from "./message";

/** Returns those of a node's obstacles that stop an action. */
export const stopping = (action: Action, obstacles: Obstacle[]) =>
  action.form === "stop"
    ? []
    : obstacles.filter(({ stops = [] }) => stops.some(({ verb, target }) => verb === action.verb && target === action.target));

/** Says who or what keeps nodes in maintenance or off, why, and since when. The reason of a power failure is a long account. */
export function causeText({ kind, title, author, reason, since, count: nodes }: Cause): string {
  const who = author ? `${kind === "stop" ? "stopped" : "set"} by ${author}` : title;
  const details = [nodes && count(nodes, "node"), since && `since ${dateTime(since)}`].filter(Boolean).join(", ");
  return who + (reason && `: ${kind === "power_failure" ? firstLine(reason) : reason}`) + (details && ` (${details})`);
}

/** Names obstacles in a few words. */
export const titlesOf = (obstacles: Obstacle[]) => [...new Set(obstacles.map(({ title }) => title))].join(", ");

/** Reports whether every node of a plan refuses the request. */
export const isStopped = (plan?: Plan) => !!plan?.groups.length && plan.groups.every((group) => group.refusal);
