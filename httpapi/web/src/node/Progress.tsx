// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import type { Advice } from "../api/types";
import { causeFirst, failureOf, withoutContext } from "../model/attention";
import type { Row } from "../model/row";
import { stepsReached, type TimelineEvent } from "../model/timeline";
import { hrefWith } from "../state/route";
import { may } from "../state/session";
import { useAPI } from "../ui/hooks";
import { Mark } from "../ui/Mark";
import { Message } from "../ui/Message";

const RAMDISK_FAILURES = ["inspect failed", "clean failed", "deploy failed", "rescue failed", "service failed"];

/** The conductor's advice for a node that has failed. */
function NextStep({ row }: { row: Row }) {
  const next = useAPI<Advice>(may("node:obstacles:get") && `x/advice?node=${row.uuid}`, 10_000, row.version).data?.advice[row.uuid];
  const named = (text: string) => text.replace(/NODES?/g, () => row.name);
  if (!next) return null;
  return (
    <p id="next">
      Next: {named(next.text)}
      {next.command && ": "}
      {next.command && <code>{named(next.command)}</code>}
    </p>
  );
}

/** The steps of a running or failed operation, the node's problem and what to do about it. */
export function Progress({ row, events }: { row: Row; events: TimelineEvent[] }) {
  const steps = row.phase === "moving" || row.phase === "fault" || row.provision.endsWith(" hold") ? stepsReached(events) : [];
  const problem = row.error || failureOf(row);
  const reason = row.held && !problem.includes(row.maintenanceReason) && row.maintenanceReason;
  if (!steps.length && !problem && !reason) return null;
  return (
    <section class="progress" aria-label="Steps and problems" tabIndex={0}>
      {problem && (
        <div class="error">
          <Message text={causeFirst(row, steps.length ? withoutContext(row, problem) : problem)} />
        </div>
      )}
      {problem && <NextStep key={row.provision} row={row} />}
      {row.overdue && <p>Check the BMC's network and login.</p>}
      {steps.length > 0 && (
        <ol class="buttons">
          {steps.map((step, n) => {
            const last = n === steps.length - 1;
            return (
              <li class="chip" aria-current={last && "step"}>
                <Mark status={last ? row.phase : "on"} />
                {step}
              </li>
            );
          })}
        </ol>
      )}
      {RAMDISK_FAILURES.includes(row.provision) && may("node:ramdisk_logs:get") && (
        <p>
          <a class="link" href={hrefWith({ tab: "logs", log: "" })}>
            Read the ramdisk's logs
          </a>
        </p>
      )}
      {reason && (
        <p>
          <Mark status="held" />
          Maintenance: {reason}
        </p>
      )}
    </section>
  );
}
