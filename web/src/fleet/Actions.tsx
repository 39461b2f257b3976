// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { sendAction, startJob } from "../api/actions";
import { type Action, applies, deployInterfaces, diskCaveat, MENUS, recipients } from "../model/actions";
import { count, number, some } from "../model/format";
import { href } from "../model/route";
import type { Row } from "../model/row";
import { announce, report } from "../state/notice";
import { may } from "../state/session";
import { closeDialog, openDialog } from "../ui/Dialog";
import { CountCheck, Form } from "../ui/Form";
import { Menu } from "../ui/Menu";

const JOB_OPTIONS = [
  { name: "wave_size", label: "Nodes in a wave", placeholder: "all", min: 1 },
  { name: "interval", label: "Pause in seconds", placeholder: "0", min: 0 },
  { name: "max_failures", label: "Failures allowed", placeholder: "any", min: 0 },
];

async function perform(action: Action, rows: Row[], values: Record<string, string>) {
  const given = (fields: { name: string }[] = []) => Object.entries(values).filter(([name]) => fields.some((field) => field.name === name));
  const inputs = Object.fromEntries(given(action.inputs));
  if (rows.length === 1) {
    await sendAction(action, rows[0], inputs);
    return announce(`${action.label}: accepted for ${rows[0].name}.`);
  }
  const job = await startJob(action, rows, inputs, Object.fromEntries(given(JOB_OPTIONS).map(([name, value]) => [name, Number(value)])));
  announce(`${action.label}: job started.`, href("job", {}, job.uuid));
}

/** Says why nodes cannot be installed, as "ferrite node deploy" does. */
function Refusal({ rows }: { rows: Row[] }) {
  const names = rows.map((row) => row.name);
  return (
    <>
      <p class="error" role="alert">
        Cannot install {some(names, 3)}: the deploy interface is {deployInterfaces(rows)}, which writes nothing to the disk.
      </p>
      <p>
        Installing needs the deploy interface "direct" and an agent ramdisk:{" "}
        <code>ferrite node set {rows.length === 1 ? rows[0].uuid : "NODES"} deploy_interface=direct</code>
      </p>
    </>
  );
}

function Confirmation({ action, rows, refused, skipped }: { action: Action; rows: Row[]; refused: Row[]; skipped: number }) {
  const many = rows.length > 1;
  const caveat = diskCaveat(action, rows);
  const instances = rows
    .filter((row) => row.provision === "active")
    .map((row) => (row.instance || row.name) + (row.owner && ` (${row.owner})`));
  return (
    <Form
      submit={action.label}
      danger={!!action.warning}
      onCancel={closeDialog}
      onSubmit={(values) => perform(action, rows, values).then(closeDialog)}
    >
      {many && (
        <p class="mono">
          {some(
            rows.map((row) => row.name),
            6,
          )}
        </p>
      )}
      {skipped > 0 && <p class="muted">Left out because of their provision state: {number(skipped)}.</p>}
      {refused.length > 0 && <Refusal rows={refused} />}
      {action.warning && <p>{action.warning}</p>}
      {caveat && <p class="error">{caveat}</p>}
      {action.warning && instances.length > 0 && (
        <p class="error">
          This affects {count(instances.length, "active instance")}: {some(instances, 3)}.
        </p>
      )}
      {action.inputs?.map(({ label, type, ...input }) => (
        <label key={label}>
          {label}
          <input autocomplete="off" {...input} type={type as "text"} />
        </label>
      ))}
      {many && action.warning && <CountCheck count={rows.length} />}
      {many && (
        <div class="fields">
          {JOB_OPTIONS.map(({ label, ...input }) => (
            <label key={label}>
              {label}
              <input type="number" {...input} />
            </label>
          ))}
        </div>
      )}
    </Form>
  );
}

function begin(action: Action, chosen: Row[]) {
  const { rows, refused } = recipients(action, chosen);
  if (chosen.length === 1 && !action.warning && !action.inputs) return report(perform(action, chosen, {}));
  const title = (these: Row[]) => `${action.label}: ${these.length === 1 ? these[0].name : count(these.length, "node")}`;
  if (rows.length === 0 && refused.length > 0)
    return openDialog(
      title(refused),
      <div class="form">
        <Refusal rows={refused} />
        <div class="buttons">
          <button onClick={closeDialog}>Close</button>
        </div>
      </div>,
    );
  const skipped = chosen.length - rows.length - refused.length;
  openDialog(title(rows), <Confirmation action={action} rows={rows} refused={refused} skipped={skipped} />);
}

/** The menus of what the user may do with some nodes. */
export function Actions({ rows }: { rows: Row[] }) {
  return (
    <>
      {MENUS.map(({ label, shortcut, actions }) => {
        const allowed = actions.filter((action) => may(action.rule));
        const items = allowed
          .filter((action) => rows.some((row) => applies(action, row)))
          .map((action) => ({ label: action.label, run: () => begin(action, rows) }));
        return allowed.length > 0 && <Menu key={label} label={label} shortcut={shortcut} items={items} />;
      })}
    </>
  );
}
