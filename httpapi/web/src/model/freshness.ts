// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import type { Row } from "./row";

/** The classes of a power state's age, then those of nodes without a confirmation and of failed nodes. */
export const AGE_LABELS = ["<1m", "1-2m", "2-5m", "5-15m", ">15m", "unknown", "failed"];

const AGE_LIMITS = [60, 120, 300, 900, Infinity];

/** Returns a node's index in AGE_LABELS. */
export function ageClass({ age, status }: Row): number {
  if (status === "fault") return AGE_LIMITS.length + 1;
  return age === null ? AGE_LIMITS.length : AGE_LIMITS.findIndex((limit) => age < limit);
}
