// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { type Args, planOf } from "../api/actions";
import { type Action, canHarm, needsTyping } from "../model/actions";
import { number, some } from "../model/format";
import { isStopped } from "../model/obstacles";
import type { Row } from "../model/row";
import { closeDialog } from "../ui/Dialog";
import { CountCheck, Field, Form, NameCheck } from "../ui/Form";
import { useShown } from "../ui/hooks";
import { useForecast } from "./forecast";
import { Losses } from "./Losses";
import { perform, pick, type Values } from "./perform";

/** An action with the nodes that get it, those that cannot do it, and the number whose state does not allow it. */
export interface Order {
  action: Action;
  rows: Row[];
  refused: Row[];
  skipped: number;
}

/** Lists the first names of nodes. */
export const someNames = (rows: Row[], limit: number) =>
  some(
    rows.map((row) => row.name),
    limit,
  );

/** Names what runs on active nodes, and for whom. */
export const someInstances = (rows: Row[]) =>
  some(
    rows.map((row) => (row.instance || row.name) + (row.owner && ` (${row.owner})`)),
    3,
  );

/** Says why nodes cannot be inspected, and which field to set. */
export function Refusal({ rows }: { rows: Row[] }) {
  return (
    <>
      <p class="error" role="alert">
        Cannot inspect {someNames(rows, 3)}: inspection is turned off.
      </p>
      <p>
        Inspection needs an inspect interface, such as "agent" with an agent ramdisk:{" "}
        <code>ferrite node set {rows.length === 1 ? rows[0].uuid : "NODES"} inspect_interface=agent</code>
      </p>
    </>
  );
}

/** The fields for a job's waves. The arguments show the server's defaults. */
export function JobOptions({ wave = "all", failures = "any" }) {
  return (
    <div class="fields">
      <Field name="wave_size" label="Nodes in a wave" type="number" placeholder={wave} min={1} />
      <Field name="interval" label="Pause in seconds" type="number" placeholder="0" min={0} />
      <Field name="max_failures" label="Failures allowed" type="number" placeholder={failures} min={0} />
    </div>
  );
}

/** The field for the node's name, or for the number of nodes, if the action needs one. */
export function TypedCheck({ action, rows }: { action: Action; rows: Row[] }) {
  if (!needsTyping(action, rows)) return null;
  if (rows.length === 1) return <NameCheck name={rows[0].name} />;
  // A number that is typed at once must not become the time for a shutdown.
  return <CountCheck count={rows.length} autofocus={action.form === "off"} />;
}

interface Props {
  order: Order;
  /** The label of the submit button, if it is not the action's. */
  submit?: string;
  /** The user has yet to choose something. */
  incomplete?: boolean;
  /** Returns the arguments that decide what is lost, or nothing while the user has not chosen them. */
  planArgs: (values: Values) => Args | undefined;
  onSubmit: (values: Values) => Promise<unknown>;
  children: ComponentChildren;
}

/** The form around an action's fields. It says which nodes are affected and what they lose. */
export function Confirmation({
  order: { action, rows, refused, skipped },
  submit = action.label,
  incomplete,
  planArgs,
  onSubmit,
  children,
}: Props) {
  const many = rows.length > 1;
  const active = rows.filter((row) => row.provision === "active");
  const [values, setValues] = useState<Values>({});
  const meetsHolds = many && (action.verb === "maintenance" || (action.verb === "power" && rows.some((row) => row.keptOff)));
  const args = canHarm(action) || meetsHolds ? planArgs(values) : undefined;
  const forecast = useForecast(JSON.stringify(args), () => planOf(action, rows, args!));
  const refusal = forecast.plan?.refusal;
  const stopped = !!refusal || isStopped(forecast.plan);
  const shown = useShown();

  async function send(values: Values) {
    // An emergency stop waits for no plan, and also covers the machines that have started since.
    const expected = values.keep_off ? {} : await forecast.agree();
    // The user may have canceled during the check.
    if (shown.current) await onSubmit({ ...values, ...expected });
  }

  return (
    <Form
      submit={submit}
      danger={!!action.warning}
      disabled={stopped || incomplete}
      onCancel={closeDialog}
      onInput={setValues}
      onSubmit={send}
    >
      {many && <p class="mono">{someNames(rows, 6)}</p>}
      {skipped > 0 && <p class="muted">Left out because of their provision state: {number(skipped)}.</p>}
      {refused.length > 0 && <Refusal rows={refused} />}
      {action.warning && <p>{action.warning}</p>}
      {action.warning && active.length > 0 && <p>Active instances: {someInstances(active)}.</p>}
      {children}
      {refusal ? <p class="error">{refusal}</p> : <Losses forecast={forecast} />}
      {!stopped && <TypedCheck action={action} rows={rows} />}
      {many && !stopped && <JobOptions />}
    </Form>
  );
}

/** The dialog of an action that asks for nothing but its inputs. */
export function InputsForm({ order }: { order: Order }) {
  const { inputs = [] } = order.action;
  const names = inputs.map((input) => input.name);
  // Only the reason of a maintenance changes a plan, and a password is sent only with the request itself.
  const planArgs = (values: Values) =>
    order.action.verb === "maintenance" ? pick(values, names) : Object.fromEntries(names.map((name) => [name, "unused"]));
  return (
    <Confirmation
      order={order}
      planArgs={planArgs}
      onSubmit={(values) => perform(order.action, order.rows, pick(values, names), values).then(closeDialog)}
    >
      {inputs.map((input) => (
        <Field key={input.name} {...input} />
      ))}
    </Confirmation>
  );
}
