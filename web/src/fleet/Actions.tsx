// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { sendAction, startJob } from "../api/actions";
import { type Action, applies, MENUS } from "../model/actions";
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

function Confirmation({ action, rows, skipped }: { action: Action; rows: Row[]; skipped: number }) {
  const many = rows.length > 1;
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
      {action.warning && <p>{action.warning}</p>}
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
  const rows = chosen.filter((row) => applies(action, row));
  if (chosen.length === 1 && !action.warning && !action.inputs) return report(perform(action, chosen, {}));
  const subject = rows.length === 1 ? rows[0].name : count(rows.length, "node");
  openDialog(`${action.label}: ${subject}`, <Confirmation action={action} rows={rows} skipped={chosen.length - rows.length} />);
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
