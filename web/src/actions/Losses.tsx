// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import type { PlanGroup } from "../api/types";
import { count, size } from "../model/format";
import { heaviestFirst, lossesOf, summaryOf } from "../model/plan";
import type { Forecast } from "./forecast";
import { Obstacles } from "./Obstacles";

/** How many characters of a group's host ranges are shown. The conductor bounds the number of groups. */
const NAMES = 200;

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

function Group({ group }: { group: PlanGroup }) {
  const losses = lossesOf(group);
  const harmless = group.unchanged ? "already up to date." : "nothing is lost.";
  const refusalIsListed = group.obstacles?.some(({ reason }) => reason === group.refusal);
  const facts = [group.count > 1 && count(group.count, "node"), group.in_use && "in use"].filter(Boolean).join(", ");
  return (
    <div>
      <p>
        <strong class="mono">{group.nodes.length > NAMES ? `${group.nodes.slice(0, NAMES)}…` : group.nodes}</strong>
        {facts && ` (${facts})`}: {group.refusal ? "would refuse now." : losses || harmless}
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
      {group.erases_unknown_disks && <p>Which {group.disks_known && "further "}disks are erased or written is not known.</p>}
      {[!refusalIsListed && group.refusal, ...group.warnings].filter(Boolean).map((text) => (
        <p class="muted">{text}</p>
      ))}
      {group.obstacles && <Obstacles obstacles={group.obstacles} />}
    </div>
  );
}

/** Shows what a request would cost, by groups of nodes with the same loss. */
export function Losses({ forecast: { wanted, plan, error } }: { forecast: Forecast }) {
  if (!wanted) return null;
  if (!plan) return <p class="muted">{error ? `What would be lost is not known. ${error}` : "Working out what would be lost…"}</p>;
  const summary = summaryOf(plan);
  return (
    <>
      {summary && <p class="error">{summary}</p>}
      {plan.warnings.map((warning) => (
        <p class="error">{warning}</p>
      ))}
      <section class="losses" aria-label="Losses" tabIndex={0}>
        {[...plan.groups].sort(heaviestFirst).map((group) => (
          <Group key={group.nodes} group={group} />
        ))}
      </section>
    </>
  );
}
