// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { type APIToken, confirmToken, revokeToken } from "../api/tokens";
import { announce } from "../state/notice";
import { may } from "../state/session";
import { closeDialog, openDialog } from "../ui/Dialog";
import { Form, NameCheck } from "../ui/Form";
import { Mark } from "../ui/Mark";
import { counted } from "./changes";
import { TokenFacts } from "./TokenFacts";

function RevokeForm({ token }: { token: APIToken }) {
  async function revoke() {
    await counted(revokeToken(token));
    closeDialog();
    announce(`Token ${token.name} is revoked.`);
  }
  return (
    <Form submit="Revoke token" danger onSubmit={revoke} onCancel={closeDialog}>
      <p>The token stops working at once, and its watches, consoles and jobs end. This cannot be undone.</p>
      <TokenFacts token={token} />
    </Form>
  );
}

function ConfirmForm({ token }: { token: APIToken }) {
  async function confirm() {
    const { problem } = await counted(confirmToken(token));
    closeDialog();
    announce(`Token ${token.name} is confirmed. ${problem ?? ""}`);
  }
  return (
    <Form submit="Confirm token" danger onSubmit={confirm} onCancel={closeDialog}>
      <p class="error">
        This token may have been revoked after the restored data was saved. If you confirm it, it works again for everybody who has it.
      </p>
      <p>First look for its name with the action “revoke token” in the audit log of every conductor. If in doubt, revoke it instead.</p>
      <TokenFacts token={token} />
      <NameCheck name={token.name} />
    </Form>
  );
}

function Action({ verb, token, form: Body }: { verb: string; token: APIToken; form: typeof RevokeForm }) {
  const title = `${verb} ${token.name}`;
  return (
    <button aria-label={title} onClick={() => openDialog(title, <Body token={token} />)}>
      {verb}
    </button>
  );
}

/** One token of the list, with what the user may do to it. */
export function TokenCard({ token }: { token: APIToken }) {
  return (
    <li class="card">
      <div class="buttons">
        <h2>{token.name}</h2>
        <span class="chip">
          <Mark status={token.state === "active" ? "on" : "fault"} />
          {token.state.replaceAll("_", " ")}
        </span>
        <div class="buttons push">
          {token.state === "unconfirmed" && may("token:confirm") && <Action verb="Confirm" token={token} form={ConfirmForm} />}
          {may("token:delete") && <Action verb="Revoke" token={token} form={RevokeForm} />}
        </div>
      </div>
      <TokenFacts token={token} />
      {token.problem && <p class="bad">{token.problem}</p>}
    </li>
  );
}
