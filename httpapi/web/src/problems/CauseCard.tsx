// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { term, within } from "../model/filter";
import { count, dateTime, number } from "../model/format";
import type { Cause } from "../model/health";
import { href, nodeHref } from "../model/route";
import { lastColumns, setParams } from "../state/route";
import { HealthState } from "../ui/Mark";
import { ProblemActions } from "./ProblemActions";
import { ProblemLine } from "./ProblemLine";
import type { Scope } from "./useProblems";

function Machines({ group: { problems, count: total, newest } }: { group: Cause }) {
  if (!problems.length) return <p class="note">Loading…</p>;
  return (
    <>
      <ul>
        {problems.map((problem) => (
          <ProblemLine key={`${problem.node}/${problem.id}`} problem={problem} until={newest}>
            <a class="link mono" href={nodeHref(problem.node)}>
              {problem.name || problem.node}
            </a>
          </ProblemLine>
        ))}
      </ul>
      {problems.length < total && (
        <p class="note">
          These are the newest {number(problems.length)} of {number(total)}. To see others, name their nodes above, or open the table.
        </p>
      )}
    </>
  );
}

/** One cause with its host ranges. It opens to its machines. */
export function CauseCard({ group, scope, open }: { group: Cause; scope: Scope; open: boolean }) {
  const { cause, hosts, acknowledged, count: total, newest } = group;
  const q = within(scope.selector, term(scope.unacknowledged ? "unacknowledged" : "problem", cause));
  return (
    <li class="card flush cause">
      <div class="problem">
        <span class="severity">
          <HealthState health={group.severity} />
        </span>
        <div>
          <div class="titles">
            <h2>
              <button aria-expanded={open} onClick={() => setParams({ cause: open ? "" : cause })}>
                {cause}
              </button>
            </h2>
            <span>{count(group.nodes, "machine")}</span>
            {acknowledged > 0 && (
              <span class="chip">{acknowledged < total && `${number(acknowledged)} of ${number(total)} `}acknowledged</span>
            )}
          </div>
          <p class="mono brief">{hosts}</p>
          <p class="titles muted">
            <span>Newest {dateTime(newest)}</span>
            <a class="link" href={href("nodes", { q, columns: lastColumns })}>
              In the table
            </a>
            <a class="link" href={href("map", { q, colour: "health" })}>
              On the map
            </a>
          </p>
        </div>
        <ProblemActions choice={{ ...scope, cause, until: newest }} hosts={hosts} total={total} acknowledged={acknowledged} />
      </div>
      {open && <Machines group={group} />}
    </li>
  );
}
