// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { request } from "../api/http";
import type { Member } from "../api/types";
import { term } from "../model/filter";
import { count, duration } from "../model/format";
import { href } from "../model/route";
import type { Status } from "../model/status";
import { rows } from "../state/fleet";
import { clusterPoller } from "../state/polled";
import { may } from "../state/session";
import { closeDialog, openDialog } from "../ui/Dialog";
import { Facts } from "../ui/Facts";
import { Form } from "../ui/Form";
import { Mark } from "../ui/Mark";

const MARKS: Record<string, Status> = { alive: "on", starting: "moving", draining: "moving", cordoned: "held" };

const CHANGES = [
  { label: "Cordon", state: "cordoned", from: ["alive"], effect: "It keeps its nodes and takes no new ones." },
  {
    label: "Drain",
    state: "draining",
    from: ["alive", "cordoned"],
    effect: "It finishes its operations and gives all its nodes to the other conductors.",
  },
  { label: "Resume", state: "active", from: ["cordoned", "draining"], effect: "It takes its share of the nodes again." },
];

function change(name: string, { label, state, effect }: (typeof CHANGES)[number]) {
  async function send() {
    await request("PUT", `x/cluster/members/${encodeURIComponent(name)}`, { state });
    closeDialog();
    clusterPoller.refresh();
  }
  openDialog(
    `${label} ${name}`,
    <Form submit={label} onSubmit={send} onCancel={closeDialog}>
      <p>{effect}</p>
    </Form>,
  );
}

/** One conductor. Serving marks the one that this page talks to. */
export function MemberCard({ member, token, serving }: { member: Member; token: string; serving: boolean }) {
  const ages = Float64Array.from(
    rows.value.filter((row) => row.conductor === member.name && row.age !== null),
    (row) => row.age!,
  ).sort();
  const changes = may("cluster:update") ? CHANGES.filter(({ from }) => from.includes(member.state)) : [];
  return (
    <section class="card" aria-label={`Conductor ${member.name}`}>
      <div class="inline">
        <h2 class="clip">
          <Mark status="on" token={token} />
          {member.name}
        </h2>
        {serving && <span class="muted">serves this page</span>}
        <span class="chip push">
          <Mark status={MARKS[member.state] ?? "fault"} />
          {member.state}
        </span>
      </div>
      <Facts
        facts={[
          ["Role", member.role],
          ["Freshness", ages.length ? `p99 ${duration(ages[Math.floor(ages.length * 0.99)])}` : ""],
          ["Log lag", member.state === "gone" ? "" : count(member.lag, "revision")],
          ["Group", member.conductor_group],
          ["API", member.api],
          ["Version", member.version],
        ]}
      />
      {member.problem && <p class="error">{member.problem}</p>}
      <div class="inline">
        <a class="link" href={href("nodes", { q: term("conductor", member.name) })}>
          {count(member.nodes, "node")}
        </a>
        <div class="buttons push">
          {changes.map((option) => (
            <button key={option.state} onClick={() => change(member.name, option)}>
              {option.label}
            </button>
          ))}
        </div>
      </div>
    </section>
  );
}
