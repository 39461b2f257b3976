// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { authStrategy } from "../api/http";
import { signIn } from "../state/session";
import { Form } from "../ui/Form";

/** The user's domain, and what the token is for. */
function KeystoneScope() {
  const [system, setSystem] = useState(false);
  return (
    <>
      <label>
        Domain
        <input name="domain" placeholder="Default" autocapitalize="none" />
      </label>
      <label>
        Scope
        <select name="system" onChange={(event) => setSystem(event.currentTarget.value !== "")}>
          <option value="">A project's nodes</option>
          <option value="all">The whole system</option>
        </select>
      </label>
      {!system && (
        <>
          <label>
            Project
            <input name="project" required autocapitalize="none" />
          </label>
          <label>
            Project's domain
            <input name="project_domain" placeholder="The same as the user's" autocapitalize="none" />
          </label>
        </>
      )}
    </>
  );
}

/** Signs in by user and password. It takes the focus unless it is the second choice. */
export function PasswordForm({ secondary }: { secondary: boolean }) {
  const user = useRef<HTMLInputElement>(null);
  useLayoutEffect(() => void (secondary || user.current!.focus()), []);
  return (
    <Form submit="Sign in" secondary={secondary} onSubmit={signIn}>
      <label>
        User
        <input ref={user} name="user" required autocomplete="username" autocapitalize="none" />
      </label>
      <label>
        Password
        <input name="password" type="password" required autocomplete="current-password" />
      </label>
      {authStrategy.value === "keystone" && <KeystoneScope />}
    </Form>
  );
}
