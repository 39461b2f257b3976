// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { useState } from "preact/hooks";
import { serverNow } from "../api/http";
import { count, duration, number } from "../model/format";
import { href } from "../model/route";
import type { Status } from "../model/status";
import { roster } from "../state/fleet";
import { may } from "../state/session";
import { useAPI } from "../ui/hooks";
import { Mark } from "../ui/Mark";

type State = "different" | "unknown" | "pending" | "equal";

interface Group {
  state: State;
  count: number;
  nodes: string;
  read_at?: string;
  never_read: number;
}

interface Finding extends Group {
  subject: "firmware" | "bios" | "node";
  name: string;
  found: string;
  wanted: string;
  note: string;
}

interface Drift {
  name: string;
  selector: string;
  states: Group[];
  findings: Finding[];
  omitted: number;
  free: { count: number };
  active: { count: number };
  blocked: { reason: string; count: number; nodes: string }[];
}

const MARKS: Record<State, Status> = { different: "held", unknown: "unknown", pending: "moving", equal: "on" };

/** The number of findings that are shown at first. */
const LIMIT = 8;

/** The longest list of names that a link takes. */
const LINK_LENGTH = 4000;

/** The age of the oldest reading. */
function age(group: Group): string {
  if (!group.read_at) return "never read";
  const read = `read ${duration(Math.max(0, Math.round((serverNow() - Date.parse(group.read_at)) / 1000)))} ago`;
  return group.never_read ? `${read}, ${number(group.never_read)} never` : read;
}

function subject(finding: Finding): string {
  if (finding.subject === "bios") return finding.name ? `Setting ${finding.name}` : "BIOS settings";
  return finding.name || "Everything";
}

/** Links to the nodes, if their list is complete and short. */
function Nodes({ group, label }: { group: Group; label: string }) {
  const linkable = group.count > 0 && group.nodes.length < LINK_LENGTH && !group.nodes.endsWith("...");
  return linkable ? (
    <a class="link" href={href("nodes", { q: `name:${group.nodes}` })}>
      {label}
    </a>
  ) : (
    <span>{label}</span>
  );
}

function FindingRow({ finding }: { finding: Finding }) {
  return (
    <li>
      <span>
        <Mark status={MARKS[finding.state]} />
        <bdi>{subject(finding)}</bdi> <span class="chip">{finding.state}</span>
      </span>
      <span>
        {finding.wanted && (
          <>
            <bdi class="mono">{finding.found}</bdi>
            {finding.found ? ", wanted" : "Wanted"} <bdi class="mono">{finding.wanted}</bdi>{" "}
          </>
        )}
        <bdi class="muted">{finding.note}</bdi>
      </span>
      <span class="brief">
        <Nodes group={finding} label={count(finding.count, "node")} /> <span class="mono">{finding.nodes}</span>
      </span>
      <span class="muted">{age(finding)}</span>
    </li>
  );
}

function Baseline({ drift }: { drift: Drift }) {
  const [limit, setLimit] = useState(LIMIT);
  const fixable = drift.free.count + drift.active.count;
  return (
    <div class="card flush baseline">
      <h2>
        Baseline {drift.name} <bdi class="muted mono">{drift.selector.slice(0, 200)}</bdi>
      </h2>
      <p class="states">
        {drift.states.map((group) => (
          <span key={group.state}>
            <Mark status={MARKS[group.state]} />
            <Nodes group={group} label={`${number(group.count)} ${group.state}`} />{" "}
            {group.count > 0 && <span class="muted">{age(group)}</span>}
          </span>
        ))}
      </p>
      {drift.findings.length > 0 && (
        <ul>
          {drift.findings.slice(0, limit).map((finding) => (
            <FindingRow key={[finding.subject, finding.name, finding.found, finding.note].join("\n")} finding={finding} />
          ))}
        </ul>
      )}
      {drift.findings.length > limit && (
        <p>
          <button onClick={() => setLimit(Infinity)}>Show {count(drift.findings.length - limit, "more finding")}</button>
        </p>
      )}
      {drift.omitted > 0 && <p class="muted">The list leaves out {count(drift.omitted, "further finding")}.</p>}
      {fixable > 0 && (
        <p class="muted">
          To change {count(fixable, "node")}, run{" "}
          <code>
            ferrite baseline apply {drift.name}
            {drift.active.count > 0 && " --allow active"}
          </code>
          {drift.active.count > 0 && `, which can reboot ${count(drift.active.count, "active node")}`}.
        </p>
      )}
      {drift.blocked.map((blocked) => (
        <p key={blocked.reason} class="muted">
          <span class="mono">{blocked.nodes.length > 100 ? count(blocked.count, "node") : blocked.nodes}</span> cannot be changed now:{" "}
          {blocked.reason}.
        </p>
      ))}
    </div>
  );
}

/** How the nodes compare with their baselines. A new version makes it ask again at once. */
export function Baselines({ version }: { version: unknown }) {
  const { data, error } = useAPI<{ baselines: Drift[] }>(may("baseline:get") && "x/drift", Math.max(5000, roster.value.length), version);
  return (
    <>
      {error && <p class="muted">Baselines cannot be shown: {error}</p>}
      {data?.baselines.map((drift) => (
        <Baseline key={drift.name} drift={drift} />
      ))}
    </>
  );
}
