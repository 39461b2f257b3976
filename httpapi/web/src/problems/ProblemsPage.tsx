// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { useLayoutEffect, useRef } from "preact/hooks";
import { term, within } from "../model/filter";
import { count, number } from "../model/format";
import { criticalFirst, HEALTHS, type ProblemReport, UNKNOWN_REASONS } from "../model/health";
import { href } from "../model/route";
import { lastColumns, route, setParams } from "../state/route";
import { HealthState } from "../ui/Mark";
import { CauseCard } from "./CauseCard";
import { FailedNodes } from "./FailedNodes";
import { type Scope, useProblems } from "./useProblems";

/** The number of machines that an open cause lists. */
const LIMIT = 100;

const ALL_NODES = "*";

function Counts({ report: { nodes, unknown, unread }, scope }: { report: ProblemReport; scope: Scope }) {
  const reasons = Object.entries(UNKNOWN_REASONS).flatMap(([key, why]) => {
    const size = unknown[key as keyof typeof unknown];
    return size ? `${number(size)} ${why}` : [];
  });
  return (
    <div>
      <ul class="legend health-counts" aria-label="Nodes by health">
        {HEALTHS.map((health) => (
          <li key={health}>
            <a href={href("nodes", { q: within(scope.selector, term("health", health)), columns: lastColumns })} title={health}>
              <HealthState health={health} /> <strong>{number(nodes[health])}</strong>
            </a>
          </li>
        ))}
      </ul>
      {reasons.length > 0 && <p class="muted">Unknown: {reasons.join("; ")}.</p>}
      {unread.map(({ source, covered, nodes, example, reason }) => (
        <p class="muted" key={`${source} ${covered}`}>
          Not read{covered && ", but covered by another source"}: {source} of {count(nodes, "node")}. {example}: {reason}
        </p>
      ))}
    </div>
  );
}

/** Explains an empty list. It says that nothing is broken only if every machine is watched. */
function whyEmpty({ nodes }: ProblemReport, { selector }: Scope): string {
  if (nodes.critical + nodes.warning > 0) return "Every problem has been acknowledged.";
  if (nodes.unknown > 0) return `No problem is known, but the health of ${count(nodes.unknown, "node")} is unknown.`;
  if (nodes.ok === 0) return selector === ALL_NODES ? "No nodes are enrolled yet." : "No node matches.";
  return selector === ALL_NODES ? "No hardware is broken." : "None of these machines is broken.";
}

function List({ scope, opened }: { scope: Scope; opened: string }) {
  const { data, error } = useProblems(scope, opened ? LIMIT : 0);
  return (
    <>
      {error && (
        <p class="error" role="alert">
          {error} {data && "This is the last known list."}
        </p>
      )}
      {!data && !error && <p>Loading…</p>}
      {data && !data.enabled && (
        <p class="card" role="status">
          <span>
            The checks are off, so the health of all nodes is unknown. They need the settings <code>enable_health_monitoring</code> and{" "}
            <code>health_check_interval</code>, and the power sync.
          </span>
        </p>
      )}
      {data?.enabled && (
        <>
          <Counts report={data} scope={scope} />
          {data.causes.length === 0 ? (
            <p class="card" role="status">
              {whyEmpty(data, scope)}
            </p>
          ) : (
            <ul class="causes">
              {criticalFirst(data.causes).map((group) => (
                <CauseCard key={group.cause} group={group} scope={scope} open={group.cause === opened} />
              ))}
            </ul>
          )}
        </>
      )}
    </>
  );
}

/** The fleet's problems by cause, the critical ones first. */
export function ProblemsPage() {
  const { nodes = "", unacknowledged = "", cause = "" } = route.value.params;
  const scope = { selector: nodes.trim() || ALL_NODES, unacknowledged: !!unacknowledged };
  // A controlled field would lose what is being typed whenever the page renders.
  const selector = useRef<HTMLInputElement>(null);
  useLayoutEffect(() => void (selector.current!.value = nodes), [nodes]);
  return (
    <div class="sheet">
      <div class="buttons problems-heading">
        <h1 class="grow">Problems</h1>
        <label class="inline">
          <input
            type="checkbox"
            name="unacknowledged"
            checked={scope.unacknowledged}
            onChange={(event) => setParams({ unacknowledged: event.currentTarget.checked ? "only" : "" })}
          />
          Unacknowledged only
        </label>
        <input
          ref={selector}
          name="nodes"
          aria-label="Nodes, as a selector"
          placeholder="Nodes: r07*, then Enter"
          autocomplete="off"
          spellcheck={false}
          onChange={(event) => setParams({ nodes: event.currentTarget.value })}
        />
      </div>
      <FailedNodes />
      {/* The key drops the last scope's list, whose buttons would change other problems than it shows. */}
      <List key={JSON.stringify(scope)} scope={scope} opened={cause} />
    </div>
  );
}
