// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { useState } from "preact/hooks";
import { enroll, type Enrollment, type Machine } from "../api/enroll";
import { count, number } from "../model/format";
import { nodeHref } from "../model/route";
import { findRow } from "../state/fleet";
import { Form } from "../ui/Form";
import { Mark } from "../ui/Mark";

const MAX_SHOWN = 200;

function failedVerification({ uuid }: Machine): boolean {
  const row = uuid ? findRow(uuid) : undefined;
  return row?.provision === "enroll" && row.error !== "";
}

function MachineTable({ machines }: { machines: Machine[] }) {
  const failedFirst = [...machines].sort((a, b) => Number(!a.error) - Number(!b.error));
  const withIPs = machines.some((machine) => machine.ips);
  return (
    <>
      <table>
        <thead>
          <tr>
            <th>Name</th>
            <th>BMC</th>
            <th>New ports</th>
            {withIPs && <th>IP</th>}
            <th>State</th>
            <th>Error</th>
          </tr>
        </thead>
        <tbody>
          {failedFirst.slice(0, MAX_SHOWN).map(({ name, bmc, macs, ips, uuid, error, unverified }) => {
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
                <td class="wide bad">{error ?? row?.error}</td>
              </tr>
            );
          })}
        </tbody>
      </table>
      {machines.length > MAX_SHOWN && <p class="muted">And {number(machines.length - MAX_SHOWN)} more.</p>}
    </>
  );
}

/** The checked machines, and what becomes of each once the user enrolls them. */
export function Plan({ plan, onBack }: { plan: Enrollment; onBack: () => void }) {
  const [results, setResults] = useState<Machine[]>();
  const total = plan.machines.length;
  const existing = plan.machines.filter((machine) => machine.uuid).length;
  const failed = results?.filter((machine) => machine.error).length ?? 0;
  const unverified = results?.filter(failedVerification).length ?? 0;

  async function start({ manage }: Record<string, string>) {
    setResults([]);
    for await (const batch of enroll(plan, !!manage)) setResults((before = []) => [...before, ...batch]);
  }

  return (
    <>
      <div class="card">
        {!results ? (
          <Form submit={`Enroll ${count(total, "machine")}`} onSubmit={start} onCancel={onBack}>
            <p role="status">
              {number(total - existing)} new, {number(existing)} already enrolled. Nothing has been written yet.
              {existing > 0 && " Enrolled nodes keep their BMC login."}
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
        ) : (
          <>
            <p role="status">
              Enrolled {number(results.length - failed)} of {count(total, "machine")}
              {failed > 0 && `, ${number(failed)} failed`}.
            </p>
            {unverified > 0 && (
              <p class="error" role="alert">
                Verification failed for {count(unverified, "node")}. To correct a login, select the nodes and choose Set BMC login in the
                Maintenance menu, then Manage in the Provision menu.
              </p>
            )}
            {results.length < total ? (
              <progress aria-label="Progress" value={results.length} max={total} />
            ) : (
              <div class="buttons">
                <a class="button" href="#nodes">
                  Show nodes
                </a>
                <button onClick={onBack}>Enroll more</button>
              </div>
            )}
          </>
        )}
      </div>
      <MachineTable machines={results?.length ? results : plan.machines} />
    </>
  );
}
