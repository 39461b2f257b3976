// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { expandNames } from "./names";
import type { Shape } from "./status";

/** The name of a node's health in the conductor's list of fields. */
export const HEALTH_FIELD = "machine_health";

/** The values of a node's health, the most urgent first. */
export const HEALTHS = ["critical", "warning", "unknown", "ok"] as const;
export type Health = (typeof HEALTHS)[number];

/** Each value has a shape of its own, and with it a colour. */
export const HEALTH_SHAPES: Record<Health, Shape> = { critical: "fault", warning: "warning", unknown: "unknown", ok: "on" };

/** Reads a value of the API. One that this version does not know is unknown, never ok. */
export const toHealth = (value: unknown): Health => HEALTHS.find((health) => health === value) ?? "unknown";

/** The fault of one part. Package health documents the fields of this type and the next two. */
export interface Problem {
  node: string;
  name: string;
  id: string;
  cause: string;
  severity: Health;
  place: string;
  serial: string;
  text: string;
  source: string;
  first_seen: string;
  last_seen: string;
  times: number;
  acknowledged: { by: string; at: string; note: string } | null;
}

/** The problems that have one cause. */
export interface Cause {
  cause: string;
  severity: Health;
  nodes: number;
  hosts: string;
  count: number;
  acknowledged: number;
  newest: string;
  problems: Problem[];
}

/** The answer of GET /v1/x/problems. */
export interface ProblemReport {
  enabled: boolean;
  nodes: Record<Health, number>;
  unknown: Record<keyof typeof UNKNOWN_REASONS, number>;
  causes: Cause[];
  unread: Unread[];
}

/** The nodes of which one source of health cannot be read. */
export interface Unread {
  source: string;
  covered: boolean;
  nodes: number;
  example: string;
  reason: string;
}

/** Why the health of a node can be unknown. */
export const UNKNOWN_REASONS = {
  not_checked: "not checked yet, or without a BMC",
  left_alone: "in maintenance, in state enroll, not answering or with background readings off",
  unreadable: "whose parts or logs could not be read",
};

/** Orders causes by their severity, and otherwise keeps their order. */
export const worstFirst = (causes: Cause[]) => [...causes].sort((a, b) => HEALTHS.indexOf(a.severity) - HEALTHS.indexOf(b.severity));

/** Lists the causes of each node by its name, the worst first. Machines with the same causes have them in the same order. */
export function causesByNode(causes: Cause[]): Map<string, string[]> {
  const found = new Map<string, string[]>();
  for (const { cause, hosts } of worstFirst(causes)) {
    for (const name of expandNames(hosts)) found.set(name, [...(found.get(name) ?? []), cause]);
  }
  return found;
}

/** Keeps the API's order, the newest first, within each severity. */
export const criticalFirst = <T extends { severity: string }>(causes: T[]) =>
  [...causes].sort((a, b) => Number(b.severity === "critical") - Number(a.severity === "critical"));
