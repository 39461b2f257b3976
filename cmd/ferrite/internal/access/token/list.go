// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package token

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/internal/text/prose"
)

func newList(a *cmdutil.API) *cobra.Command {
	return cmdutil.Report(a, &cobra.Command{
		Use: "list", Short: "List tokens with creator, role, expiry and last use",
		Long:    "List your tokens; an admin sees everybody's. The last use can be up to five minutes too early.",
		Example: "  ferrite token list\n  ferrite token list -o json | jq -r '.[] | select(.creator == \"ann\") | .name'",
	}, (*client.Client).Tokens, rawList, printList)
}

func rawList(tokens []client.APIToken) []byte {
	raw := make([]json.RawMessage, len(tokens))
	for i, t := range tokens {
		raw[i] = t.Raw
	}
	text, _ := json.Marshal(raw) // the items have been parsed before
	return text
}

func printList(w io.Writer, tokens []client.APIToken) {
	if len(tokens) == 0 {
		fmt.Fprintln(w, `There are no tokens. Create one with "ferrite token create NAME --role ROLE".`)
		return
	}
	table := ui.NewTable("Name", "Creator", "Role", "Project", "State", "Expires", "Last used")
	for _, t := range ui.ByName(tokens, func(t client.APIToken) string { return t.Name }) {
		role := t.Role
		if t.EffectiveRole != "" && t.EffectiveRole != t.Role {
			role += " (now " + t.EffectiveRole + ")"
		}
		table.Add(ui.Plain(t.Name), ui.Plain(t.Creator), ui.Plain(role), ui.Plain(cmp.Or(t.Project, "-")), ui.Plain(t.State), timeOrNever(t.ExpiresAt), timeOrNever(t.LastUsedAt))
	}
	fmt.Fprintln(w, table.Render())
	for _, t := range tokens {
		if t.Problem != "" && t.State != client.TokenUnconfirmed && t.State != client.TokenExpired {
			fmt.Fprintln(w, ui.Plain(t.Problem))
		}
		if t.Warning != "" {
			fmt.Fprintln(w, ui.Plain("Token "+t.Name+": "+t.Warning))
		}
	}
	if n := len(client.UnconfirmedTokens(tokens)); n > 0 {
		fmt.Fprintf(w, "The data was restored or may be old, so %s may have been revoked since. An admin checks that, and then runs \"ferrite token confirm\".\n",
			prose.Count(n, "unconfirmed token"))
	}
}

func timeOrNever(t time.Time) string {
	if t.IsZero() {
		return "never"
	}
	return t.Format(time.RFC3339)
}
