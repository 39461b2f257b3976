// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import type { Refused } from "../api/types";
import { clipped, count } from "../model/format";

/** Lists why nodes cannot be updated, with the number and names of the nodes for each reason. */
export function Refusals({ refusals, id }: { refusals: Refused[]; id?: string }) {
  return (
    <div class="refusals muted" id={id}>
      {refusals.map(({ reason, count: nodes, nodes: names }) => (
        <p key={names}>
          {count(nodes, "node")} (<span class="mono">{clipped(names, 100)}</span>): {reason}
        </p>
      ))}
    </div>
  );
}
