// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { type APIToken, TOKENS } from "../api/tokens";
import { hasTokens, may } from "../state/session";
import { openDialog } from "../ui/Dialog";
import { useAPI } from "../ui/hooks";
import { changes } from "./changes";
import { CreateForm } from "./CreateForm";
import { TokenCard } from "./TokenCard";

const PAUSE_MS = 10_000;

function Tokens() {
  const { data, error } = useAPI<{ tokens: APIToken[] }>(TOKENS, PAUSE_MS, changes.value);
  return (
    <>
      <p class="muted">
        A token signs a script in, and never has more rights than its creator has now.{" "}
        {may("token:manage_all") ? "You see the tokens of all users." : "You see your own tokens."} The last use can be up to five minutes
        too early.
      </p>
      {error && (
        <p class="error" role="alert">
          {error}
        </p>
      )}
      {data?.tokens.length === 0 && <p>There are no tokens.</p>}
      <ul class="form">
        {data?.tokens.map((token) => (
          <TokenCard key={token.name} token={token} />
        ))}
      </ul>
    </>
  );
}

/** The API tokens that the user may manage. */
export function TokensPage() {
  return (
    <div class="sheet">
      <div class="buttons">
        <h1>API tokens</h1>
        {hasTokens() && may("token:create") && (
          <button class="primary push" onClick={() => openDialog("Create a token", <CreateForm />)}>
            Create a token
          </button>
        )}
      </div>
      {hasTokens() ? <Tokens /> : <p class="muted">API tokens need auth_strategy http_basic, and a role that may use them.</p>}
    </div>
  );
}
