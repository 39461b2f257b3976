// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import type { APIToken } from "../api/tokens";
import { clock } from "../model/format";

/** Formats a local time with its year: "Mar 03 2027 14:00". */
const stamp = (time: string | null) => time && `${new Date(time).toDateString().slice(4)} ${clock(time).slice(0, 5)}`;

/** Whose a token is, what it may do and for how long. */
export function TokenFacts({ token }: { token: APIToken }) {
  const lowered = token.effective_role && token.effective_role !== token.role;
  const facts = Object.entries({
    Creator: token.creator,
    Role: lowered ? `${token.role}, now only ${token.effective_role}` : token.role,
    Project: token.project ?? "the whole system",
    Expires: stamp(token.expires_at) ?? "never",
    "Last used": stamp(token.last_used_at) ?? "never",
    "Creator must sign in by": stamp(token.sign_in_by),
  });
  return (
    <dl class="fields token-facts">
      {facts
        .filter(([, value]) => value)
        .map(([name, value]) => (
          <div key={name}>
            <dt class="muted">{name}</dt>
            <dd>{value}</dd>
          </div>
        ))}
    </dl>
  );
}
