// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { holdsPoller } from "../state/polled";
import { me } from "../state/session";
import { closeDialog } from "../ui/Dialog";
import { Field } from "../ui/Form";
import { Confirmation, type Order } from "./Confirmation";
import { perform, type Values } from "./perform";

const argsOf = ({ keep_off, force_after }: Values) => ({
  ...(keep_off && { keep_off }),
  ...(force_after && { force_after: Number(force_after) }),
});

/** The dialog of both power-offs, which can keep the machines off. */
export function PowerOffForm({ order }: { order: Order }) {
  async function send(values: Values) {
    await perform(order.action, order.rows, argsOf(values), values);
    closeDialog();
    holdsPoller.refresh();
  }

  // A plan depends only on whether there is a reason.
  return (
    <Confirmation order={order} planArgs={({ keep_off }) => (keep_off ? { keep_off: "a reason" } : {})} onSubmit={send}>
      {me.value?.system && (
        <Field name="keep_off" label="Keep off until restored, for this reason" placeholder="none: anybody may start it again" />
      )}
      {order.action.target === "soft power off" && (
        <Field name="force_after" label="Cut the power after so many seconds" type="number" min={1} />
      )}
    </Confirmation>
  );
}
