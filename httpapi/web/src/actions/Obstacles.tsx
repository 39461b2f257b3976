// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import type { NodeObstacles, Obstacle } from "../api/types";
import { dateTime } from "../model/format";
import { causeText } from "../model/obstacles";
import { nodeHref } from "../model/route";
import type { Row } from "../model/row";
import { holds } from "../state/holds";
import { may } from "../state/session";
import { useAPI } from "../ui/hooks";

/** Follows the obstacles of a node. It leaves out the lock of an operation, which stops no action and comes and goes with each. */
export function useObstacles(row?: Row): Obstacle[] {
  const path = !!row && may("node:obstacles:get") && `x/nodes/${row.uuid}/obstacles`;
  const { data } = useAPI<NodeObstacles>(path, 3000, `${row?.version} ${holds.value.length}`);
  // The last answer may be that of the node that was shown before.
  return data && data.node_uuid === row?.uuid ? data.obstacles.filter(({ kind }) => kind !== "operation") : [];
}

/** Lists obstacles with their reasons, and how each ends. */
export function Obstacles({ obstacles }: { obstacles: Obstacle[] }) {
  return (
    <dl class="obstacles">
      {obstacles.map(({ title, reason, since, ends, command, causes, other_node_uuid: other }) => (
        <div key={reason}>
          <dt>
            <strong>{title}</strong> {since && <span class="muted">since {dateTime(since)}</span>}
          </dt>
          <dd>
            {causes?.map((cause) => <p>{causeText(cause)}</p>) ?? reason}{" "}
            {other && (
              <a class="link" href={nodeHref(other)}>
                Show that node
              </a>
            )}
          </dd>
          <dd class="muted">
            {ends} {command && <code>{command}</code>}
          </dd>
        </div>
      ))}
    </dl>
  );
}
