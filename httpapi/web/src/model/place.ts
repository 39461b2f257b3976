// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

/** Where a machine stands. Unknown parts are empty or zero. */
export interface Place {
  site: string;
  rack: string;
  unit: number;
}

/** Matches names such as r07n13, ams-1-r003-n17 and rack4-u12. */
const RACKED_NAME = /^(?:(.*?)[-_.])?(r(?:ack)?-?\d+)[-_.a-z]+(\d+)/i;

/** Completes the recorded place of a node from its name, or else from its chassis. */
export function placeOf(recorded: Place, name: string, chassis: string): Place {
  const parts = RACKED_NAME.exec(name);
  return {
    site: recorded.site || parts?.[1] || "",
    rack: recorded.rack || parts?.[2] || (chassis && `chassis ${chassis.slice(0, 8)}`),
    unit: recorded.unit || Number(parts?.[3] ?? 0),
  };
}

/** Names a rack with its site. */
export const rackName = (place: Place) => `${place.site} ${place.rack}`.trim();
