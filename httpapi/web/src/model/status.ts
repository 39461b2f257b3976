// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

/** The six states that the dashboard draws for provision states. */
export const PHASES = ["on", "off", "moving", "held", "fault", "unknown"] as const;
export type Phase = (typeof PHASES)[number];

/** Those of a node as a whole. Each has a colour token (--s-NAME) and a shape. */
export const STATUSES = [...PHASES, "stopped"] as const;
export type Status = (typeof STATUSES)[number];

/** What the states mean for a node as a whole. */
export const STATUS_LABELS: Record<Status, string> = {
  on: "on",
  off: "off",
  moving: "changing",
  held: "maintenance",
  fault: "failed",
  unknown: "unconfirmed",
  stopped: "kept off",
};

/** What the states mean for provision states. */
export const PHASE_LABELS: Record<Phase, string> = {
  on: "active",
  off: "available",
  moving: "changing",
  held: "held",
  fault: "failed",
  unknown: "not provided",
};

/** What a mark can show: a state, or the health that no state stands for. */
export type Shape = Status | "warning";

/** The shapes as SVG paths in a box of 10 by 10, filled by the even-odd rule. */
export const SHAPES: Record<Shape, string> = {
  on: "M1 1h8v8H1z",
  off: "M1 1h8v8H1zM2 2v6h6V2z",
  moving: "M5 .5a4.5 4.5 0 1 0 .01 0zM5 2a3 3 0 0 0 0 6z",
  held: "M5 0l5 5-5 5-5-5z",
  fault: "M5 .5l5 9H0z",
  stopped: "M3 .5h4L9.5 3v4L7 9.5H3L.5 7V3zM2.5 4v2h5V4z",
  warning: "M0 .5h10l-5 9zM3 2.3l2 3.6 2-3.6z",
  unknown: "M5 .5a4.5 4.5 0 1 0 .01 0zM5 3a2 2 0 1 0 .01 0z",
};

/** Classifies a provision state. */
export function phaseOf(state: string): Phase {
  if (state === "active") return "on";
  if (state === "available") return "off";
  if (state === "enroll" || state === "manageable") return "unknown";
  if (state === "error" || state.endsWith(" failed")) return "fault";
  if (state === "rescue" || state.endsWith(" hold")) return "held";
  return "moving";
}

/** Classifies a power state. */
export function powerStatus(state: string): Status {
  if (state === "power on") return "on";
  if (state === "power off") return "off";
  return state === "error" ? "fault" : "unknown";
}

/** Shortens "power on" to "on". */
export const powerLabel = (state: string) => state.replace("power ", "") || "unknown";
