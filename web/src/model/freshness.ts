// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

/** The classes of a power state's age. The last one is for nodes without a confirmation. */
export const AGE_LABELS = ["<1m", "1-2m", "2-5m", "5-15m", ">15m", "unknown"];

const AGE_LIMITS = [60, 120, 300, 900, Infinity];

/** Returns the index in AGE_LABELS for an age in seconds. */
export const ageClass = (age: number | null) => (age === null ? AGE_LIMITS.length : AGE_LIMITS.findIndex((limit) => age < limit));
