// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { type CreatedToken, createToken } from "../api/tokens";
import { me } from "../state/session";
import { closeDialog, openDialog } from "../ui/Dialog";
import { Field, Form } from "../ui/Form";
import { counted } from "./changes";
import { TokenFacts } from "./TokenFacts";

/** Each role includes those before it. */
const ROLES = ["reader", "operator", "manager", "admin"];

const DAY = 86_400;

/** Copies an element's text, and reports whether that has worked. Without HTTPS, browsers offer only the older command. */
async function copy(element: HTMLElement): Promise<boolean> {
  getSelection()?.selectAllChildren(element);
  try {
    await navigator.clipboard.writeText(element.textContent!);
    return true;
  } catch {
    return document.execCommand("copy");
  }
}

/** Shows a new token. Only the dialog holds it. Copy takes the focus, so that a second Enter does not close the dialog. */
function Secret({ created }: { created: CreatedToken }) {
  const secret = useRef<HTMLElement>(null);
  const button = useRef<HTMLButtonElement>(null);
  const [outcome, setOutcome] = useState("");
  useLayoutEffect(() => button.current!.focus(), []);
  const onCopy = async () =>
    setOutcome((await copy(secret.current!)) ? "Copied." : "The browser refused. Copy the selected text yourself.");
  return (
    <div class="form">
      <p>Store the token now. Ferrite keeps only its digest, so it cannot be shown again.</p>
      <code class="secret" ref={secret} translate={false}>
        {created.token}
      </code>
      <TokenFacts token={created} />
      <div class="buttons">
        <button class="primary" ref={button} onClick={onCopy}>
          Copy
        </button>
        <button onClick={closeDialog}>Close</button>
        <span role="status">{outcome}</span>
      </div>
    </div>
  );
}

async function create({ name, role, project, days }: Record<string, string>) {
  const expires_in = days ? Number(days) * DAY : undefined;
  const created = await counted(createToken({ name: name.trim(), role, project: project?.trim(), expires_in }));
  openDialog(`Token ${created.name}`, <Secret created={created} />);
}

/** The body of the dialog that creates a token. */
export function CreateForm() {
  const { role, project } = me.value!;
  return (
    <Form submit="Create" onSubmit={create} onCancel={closeDialog}>
      <Field name="name" label="Name, which says what the token is for" required />
      <div class="fields">
        <label>
          Role
          <select name="role">
            {ROLES.slice(0, ROLES.indexOf(role) + 1).map((role) => (
              <option key={role}>{role}</option>
            ))}
          </select>
        </label>
        <label>
          Expires
          <select name="days">
            <option value="1">in a day</option>
            <option value="30">in 30 days</option>
            <option value="90" selected>
              in 90 days
            </option>
            <option value="365">in a year</option>
            <option value="">never</option>
          </select>
        </label>
      </div>
      <Field name="project" label="Only for the nodes of this project (optional)" placeholder={project ?? "The whole system"} />
    </Form>
  );
}
