// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { useEffect, useRef, useState } from "preact/hooks";
import { enroll, type Enrollment, type Machine } from "../api/enroll";
import { messageOf } from "../api/http";
import { count, number } from "../model/format";
import { nodeHref } from "../model/route";
import { findRow } from "../state/fleet";
import { Form } from "../ui/Form";
import { Mark } from "../ui/Mark";

const MAX_SHOWN = 200;

const failureOf = (machine: Machine) => machine.error ?? machine.verification_error;

function warningsOf({ warnings = [], unapplied, error }: Machine): string[] {
  return unapplied && !error ? [...warnings, `Not changed, because the node is enrolled already: ${unapplied.join(", ")}.`] : warnings;
}

/** Failures come first, then warnings, then the machines that are being verified. */
const rankOf = (machine: Machine) => (failureOf(machine) ? 0 : machine.verifying ? 2 : warningsOf(machine).length ? 1 : 3);

function MachineTable({ machines }: { machines: Machine[] }) {
  const failedFirst = [...machines].sort((a, b) => rankOf(a) - rankOf(b));
  const withIPs = machines.some((machine) => machine.ips);
  return (
    <>
      <table class="enrolled">
        <thead>
          <tr>
            <th>Name</th>
            <th>BMC</th>
            <th>New ports</th>
            {withIPs && <th>IP</th>}
            <th>State</th>
            <th>Findings</th>
          </tr>
        </thead>
        <tbody>
          {failedFirst.slice(0, MAX_SHOWN).map((machine) => {
            const { name, bmc, macs, ips, uuid, unverified, serial_check } = machine;
            const row = uuid ? findRow(uuid) : undefined;
            return (
              <tr key={name}>
                <td class="mono">
                  <a href={row && nodeHref(row.uuid)}>{name}</a>
                </td>
                <td class="mono">{bmc}</td>
                <td class="mono">{macs?.join(" ")}</td>
                {withIPs && <td class="mono">{ips?.join(" ")}</td>}
                <td>
                  {row && <Mark status={row.phase} />}
                  {row?.provision ?? "new"}
                  {unverified && `, ${unverified}`}
                </td>
                <td class="wide">
                  {failureOf(machine) && <p class="bad">{failureOf(machine)}</p>}
                  {warningsOf(machine).map((warning) => (
                    <p key={warning}>Warning: {warning}</p>
                  ))}
                  {serial_check && !failureOf(machine) && <p class="muted">Serial number {serial_check}</p>}
                </td>
              </tr>
            );
          })}
        </tbody>
      </table>
      {machines.length > MAX_SHOWN && <p class="muted">And {number(machines.length - MAX_SHOWN)} more.</p>}
    </>
  );
}

function Summary({ results, total, onBack }: { results: Machine[]; total: number; onBack: () => void }) {
  const [failed, warned, verifying] = [0, 1, 2].map((rank) => results.filter((machine) => rankOf(machine) === rank).length);
  const unverified = results.filter((machine) => machine.verification_error).length;
  const ended = results.length - verifying;
  return (
    <>
      <p role="status">
        Enrolled {number(ended - failed)} of {count(total, "machine")}
        {warned > 0 && `, ${number(warned)} with warnings`}
        {failed > 0 && `, ${number(failed)} failed`}
        {verifying > 0 && `, ${number(verifying)} being verified`}.
      </p>
      {unverified > 0 && (
        <p class="error" role="alert">
          Verification failed for {count(unverified, "node")}. Correct the login or the other values, and enroll the same machines again.
        </p>
      )}
      {ended < total && <progress aria-label="Progress" value={ended} max={total} />}
      {results.length === total && (
        <div class="buttons">
          <a class="button" href="#nodes">
            Show nodes
          </a>
          <button onClick={onBack}>{failed > 0 ? "Correct the input" : "Enroll more"}</button>
        </div>
      )}
    </>
  );
}

/** The checked machines, and what becomes of each once the user enrolls them. */
export function Plan({ plan, onBack }: { plan: Enrollment; onBack: () => void }) {
  const [results, setResults] = useState<Map<string, Machine>>();
  const [interruption, setInterruption] = useState("");
  const isShown = useRef(true);
  useEffect(() => () => void (isShown.current = false), []);
  const total = plan.machines.length;
  const existing = plan.machines.filter((machine) => machine.uuid).length;

  async function start({ manage }: Record<string, string>) {
    setResults(new Map());
    try {
      for await (const latest of enroll(plan, !!manage)) {
        if (latest.size === total && !isShown.current) return;
        setResults(latest);
      }
    } catch (error) {
      setInterruption(`${messageOf(error)} Check the input again to see which machines are enrolled.`);
    }
  }

  return (
    <>
      <div class="card">
        {interruption ? (
          <>
            <p class="error" role="alert">
              {interruption}
            </p>
            <div class="buttons">
              <button onClick={onBack}>Back</button>
            </div>
          </>
        ) : results ? (
          <Summary results={[...results.values()]} total={total} onBack={onBack} />
        ) : (
          <Form submit={`Enroll ${count(total, "machine")}`} onSubmit={start} onCancel={onBack}>
            <p role="status">
              {number(total - existing)} new, {number(existing)} already enrolled. Nothing has been written yet.
              {existing > 0 && " An enrolled node gets the BMC login again only if its verification has failed."}
            </p>
            {plan.warnings?.map((warning) => (
              <p key={warning} class="error" role="alert">
                Warning: {warning}
              </p>
            ))}
            <label class="inline">
              <input type="checkbox" name="manage" defaultChecked />
              Verify the BMC logins and make the nodes manageable
            </label>
          </Form>
        )}
      </div>
      <MachineTable machines={results?.size ? [...results.values()] : plan.machines} />
    </>
  );
}
