// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { type Health, HEALTH_SHAPES } from "../model/health";
import type { Row } from "../model/row";
import { powerLabel, powerStatus, SHAPES, type Shape } from "../model/status";

/** The shape of a state in its colour. Text beside it must say the same. */
export function Mark({ status, token = `--s-${status}` }: { status: Shape; token?: string }) {
  return (
    <svg class="mark" viewBox="0 0 10 10" aria-hidden="true" fill={`var(${status === "off" ? "--text-3" : token})`}>
      <path d={SHAPES[status]} />
    </svg>
  );
}

/** A node's health or a problem's severity, as shape and word. */
export function HealthState({ health }: { health: Health }) {
  return (
    <>
      <Mark status={HEALTH_SHAPES[health]} />
      {health}
    </>
  );
}

/** A node's power state, and its target while it changes. */
export function PowerState({ row }: { row: Row }) {
  const settled = row.overdue ? "unknown" : powerStatus(row.power);
  return (
    <>
      <Mark status={row.targetPower ? "moving" : settled} />
      {powerLabel(row.power)}
      {row.targetPower && ` → ${powerLabel(row.targetPower)}`}
    </>
  );
}
