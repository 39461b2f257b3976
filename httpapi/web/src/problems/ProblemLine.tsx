// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import type { ComponentChildren } from "preact";
import { count, dateTime } from "../model/format";
import type { Problem } from "../model/health";
import { HealthState } from "../ui/Mark";
import { ProblemActions } from "./ProblemActions";

/** One problem of one machine. The children are its title, and until is the time of its cause's newest problem. */
export function ProblemLine({ problem, until, children }: { problem: Problem; until: string; children: ComponentChildren }) {
  const { node, name, id, cause, place, serial, text, times, acknowledged } = problem;
  return (
    <li class="problem">
      <span class="severity">
        <HealthState health={problem.severity} />
      </span>
      <div>
        <p class="titles">
          {children}
          {place && <bdi>{place}</bdi>}
          {serial && (
            <span>
              serial number <bdi class="mono">{serial}</bdi>
            </span>
          )}
        </p>
        {text && (
          <p>
            <bdi class="mono">{text}</bdi>
          </p>
        )}
        <p class="muted">
          First seen {dateTime(problem.first_seen)}, last {dateTime(problem.last_seen)} ({problem.source})
          {times > 1 && `; it has come back or become worse ${count(times - 1, "time")}`}
        </p>
        {acknowledged && (
          <p class="acknowledgement">
            Acknowledged {acknowledged.by && `by ${acknowledged.by} `}on {dateTime(acknowledged.at)}
            {acknowledged.note && ": "}
            <bdi>{acknowledged.note}</bdi>
          </p>
        )}
      </div>
      <ProblemActions choice={{ selector: node, cause, id, until }} hosts={name || node} total={1} acknowledged={acknowledged ? 1 : 0} />
    </li>
  );
}
