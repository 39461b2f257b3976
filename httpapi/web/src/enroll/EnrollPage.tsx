// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { useState } from "preact/hooks";
import { type Enrollment, planEnrollment } from "../api/enroll";
import { may } from "../state/session";
import { Choice, chosen } from "../ui/Choice";
import { Form } from "../ui/Form";
import { useAPI } from "../ui/hooks";
import { Columns, mappingOf } from "./Columns";
import { Plan } from "./Plan";

const SOURCES = ["form", "file"];

/** Lets the user choose the same file again after editing it. */
const forgetFile = (event: Event) => void ((event.currentTarget as HTMLInputElement).value = "");

/** Enrolls machines from ranges or a file, after a check of the whole input. */
export function EnrollPage() {
  const [plan, setPlan] = useState<Enrollment>();
  const drivers = useAPI<{ drivers: { name: string }[] }>("drivers").data?.drivers ?? [];
  const fromFile = chosen("from", SOURCES) === "file";
  if (!may("node:create"))
    return (
      <div class="sheet">
        <h1>Enroll machines</h1>
        <p class="muted">Only an admin may enroll machines.</p>
      </div>
    );

  async function check({ names, bmcs, ...values }: Record<string, string>, data: FormData) {
    const defaults = Object.fromEntries(Object.entries(values).filter(([name]) => !name.startsWith("mapping.")));
    setPlan(await planEnrollment(fromFile ? (data.get("file") as File) : { names, bmcs }, defaults, mappingOf(data)));
  }

  return (
    <div class="sheet">
      <h1>Enroll machines</h1>
      <div class="card" hidden={!!plan}>
        <Form submit="Check" onSubmit={check}>
          <div class="buttons">
            <Choice label="Source" param="from" options={SOURCES} />
          </div>
          {/* Without keys, Preact reuses the inputs of one row for the next, and the password appears as an address. */}
          {fromFile ? (
            <>
              <label>
                CSV, Excel (.xlsx), YAML or JSON file
                <input type="file" name="file" required onClick={forgetFile} />
              </label>
              <p class="muted">
                Columns: <code>name, bmc, mac, ip, rack</code> or any field of a node. Inventories of NetBox, Bifrost, TripleO, MAAS and
                Metal3 are read as they are. The values below fill in what a row leaves out.
              </p>
              <Columns />
            </>
          ) : (
            <div key="ranges" class="fields">
              <label>
                Names
                <input name="names" required placeholder="r07n[01-40]" />
              </label>
              <label>
                BMC addresses
                <input name="bmcs" placeholder="10.1.7.[1-40]" />
              </label>
              <label>
                MAC addresses, for a single machine
                <input name="mac" placeholder="optional" />
              </label>
            </div>
          )}
          <div key="login" class="fields">
            <label>
              BMC user
              <input name="bmc_user" autocomplete="off" />
            </label>
            <label>
              BMC password
              <input name="bmc_password" type="password" autocomplete="new-password" />
            </label>
            <label>
              BMC port
              <input name="bmc_port" type="number" min={1} max={65535} placeholder="default" />
            </label>
          </div>
          <label key="certificate" class="inline">
            <input type="checkbox" name="redfish_verify_ca" value="false" />
            Accept any certificate of a Redfish BMC, such as a self-signed one
          </label>
          <div key="node" class="fields">
            <label>
              Driver
              <select name="driver">
                <option value="">default (ipmi)</option>
                {drivers.map(({ name }) => (
                  <option key={name}>{name}</option>
                ))}
              </select>
            </label>
            <label>
              Resource class
              <input name="resource_class" placeholder="optional" />
            </label>
            <label>
              Owner
              <input name="owner" placeholder="optional" />
            </label>
          </div>
          {fromFile && (
            <div key="network" class="fields">
              <label>
                Prefix length or netmask
                <input name="prefix" placeholder="for rows with an ip" />
              </label>
              <label>
                Gateway
                <input name="gateway" placeholder="for rows with an ip" />
              </label>
              <label>
                DNS servers
                <input name="dns" placeholder="for rows with an ip" />
              </label>
            </div>
          )}
        </Form>
      </div>
      {plan && <Plan plan={plan} onBack={() => setPlan(undefined)} />}
    </div>
  );
}
