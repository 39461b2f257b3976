// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import type { PlanGroup } from "../api/types";
import { clipped, size } from "../model/format";
import type { Forecast } from "./forecast";
import { Obstacles } from "./Obstacles";

function Disks({ group }: { group: PlanGroup }) {
  return (
    <ul>
      {group.disks.map((disk) => (
        <li>
          <strong class={disk.fate === "spared" ? "muted" : "bad"}>{disk.fate}</strong>
          <span>
            {[disk.name, disk.model, size(disk.size_bytes), disk.transport, disk.serial, disk.protected && "in skip_block_devices"]
              .filter(Boolean)
              .join(" · ")}
          </span>
        </li>
      ))}
    </ul>
  );
}

function Group({ group, sentence, caveat }: { group: PlanGroup; sentence?: string; caveat?: string }) {
  const refusalIsListed = group.obstacles?.some(({ reason }) => reason === group.refusal);
  return (
    <div>
      <p>
        {sentence ? <strong class={group.in_use ? "bad" : ""}>{sentence}</strong> : <span class="mono">{clipped(group.nodes, 200)}:</span>}
      </p>
      {group.disks.length > 0 && <Disks group={group} />}
      {group.members && (
        <details>
          <summary>Serial numbers</summary>
          {group.members.map(({ node, serials }) => (
            <p class="mono">
              {node}: {serials.map((serial) => serial || "?").join(", ")}
            </p>
          ))}
        </details>
      )}
      {caveat && <p>{caveat}</p>}
      {[!refusalIsListed && group.refusal, ...group.warnings].filter(Boolean).map((text) => (
        <p class="muted">{text}</p>
      ))}
      {group.obstacles && <Obstacles obstacles={group.obstacles} />}
    </div>
  );
}

const hasRemarks = (group: PlanGroup) => group.refusal || group.obstacles || group.warnings.length > 0;

/** Shows what a request would cost, in the conductor's sentences. */
export function Losses({ forecast: { wanted, plan, error } }: { forecast: Forecast }) {
  if (!wanted) return null;
  if (!plan) return <p class="muted">{error ? `What would be lost is not known. ${error}` : "Working out what would be lost…"}</p>;
  const { summary, losses, started, spared = [], refused } = plan.text;
  const sentences = [started, ...spared, refused].filter(Boolean);
  const others = plan.groups.filter((group, n) => hasRemarks(group) && !losses.some((loss) => loss.group === n));
  return (
    <>
      {[summary, ...plan.warnings].map((text) => text && <p class="error">{text}</p>)}
      <section class="losses" aria-label="Losses" tabIndex={0} hidden={losses.length + sentences.length + others.length === 0}>
        {losses.map((loss) => (
          <Group {...loss} group={plan.groups[loss.group]} />
        ))}
        {sentences.map((text) => (
          <p>{text}</p>
        ))}
        {others.map((group) => (
          <Group group={group} />
        ))}
      </section>
    </>
  );
}
