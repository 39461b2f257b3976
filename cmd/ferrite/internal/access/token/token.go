// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package token

import (
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/httpapi/policy"
	"ferrite/httpapi/tokentext"
)

const groupLong = `Create, list and revoke tokens for scripts.

A token has a role of its own, but never more rights than its creator has now. Programs send it as "Authorization: Bearer", as
X-Auth-Token, or as the password with the token's name as the user. See docs/guides/AUTH.md.`

// New returns the command "ferrite token".
func New(env *cmdutil.Env) *cobra.Command {
	a := env.API()
	return cmdutil.Group("token", "Create, list and revoke tokens for scripts", groupLong,
		"  ferrite token create ci --role operator --expires 90d\n  ferrite token list\n  ferrite token revoke ci",
		newCreate(a), newList(a), newRevoke(a), newConfirm(a))
}

func newCreate(a *cmdutil.API) *cobra.Command {
	var t client.NewToken
	var expires cmdutil.Age
	c := &cobra.Command{
		Use: "create NAME", Short: "Create a token, and print it once", Args: cmdutil.ExactArgs("NAME"),
		Long:    "Create a token, and print it alone on standard output. Ferrite keeps only its digest, so it cannot be shown again.",
		Example: "  umask 077; ferrite token create ci --role operator --expires 90d > ci.token\n  ferrite token create team-a-ci --role manager --project team-a",
	}
	c.RunE = a.Run(func(c *cobra.Command, api *client.Client, args []string) error {
		switch {
		case policy.ParseRole(t.Role) == policy.None:
			return cmdutil.Usagef("--role is %q: wanted %s", t.Role, policy.RoleLabels)
		case c.Flags().Changed("project") && t.Project == "":
			return cmdutil.Usagef("--project is empty: name a project, or leave the flag out for your own scope")
		case c.Flags().Changed("expires") && time.Duration(expires) < time.Second:
			return cmdutil.Usagef("--expires must be at least 1s: leave the flag out for a token that does not expire")
		}
		t.Name, t.ExpiresIn = args[0], time.Duration(expires).Seconds()
		created, err := api.CreateToken(c.Context(), t)
		if err != nil {
			return explain(err, a)
		}
		if _, err := fmt.Fprintln(c.OutOrStdout(), ui.Plain(created.Token)); err != nil {
			return fmt.Errorf(`the token was created, but could not be written: run "ferrite token revoke %s", and create it again: %w`, t.Name, err)
		}
		fmt.Fprintln(c.ErrOrStderr(), ui.Plain(describe(created)))
		return nil
	})
	c.Flags().StringVar(&t.Role, "role", "", policy.RoleLabels+" (required)")
	c.Flags().StringVar(&t.Project, "project", "", "limit it to the nodes that this project owns or leases (default: your own scope)")
	c.Flags().Var(&expires, "expires", "time until it expires, like 12h or 90d (default: never)")
	cmdutil.BindAPI(c, a)
	return c
}

func describe(t client.APIToken) string {
	scope, ends := "the whole system", "It does not expire."
	if t.Project != "" {
		scope = "the project " + t.Project
	}
	if !t.ExpiresAt.IsZero() {
		ends = "It expires at " + t.ExpiresAt.Format(time.RFC3339) + "."
	}
	if !t.SignInBy.IsZero() {
		ends += " It stops working at " + t.SignInBy.Format(time.RFC3339) + " unless you sign in again before then."
	}
	return fmt.Sprintf("Token %s has the role %s in %s. Store it now: it is not shown again. %s", t.Name, t.Role, scope, ends)
}

func explain(err error, a *cmdutil.API) error {
	if client.Status(err) == http.StatusUnauthorized {
		return cmdutil.Explain(err, a)
	}
	return cmdutil.AsSaid(err, a)
}

// forEach goes on after a name that is unknown or refused: a mistyped name must not leave the other tokens working.
func forEach(a *cmdutil.API, names []string, do func(name string) error) error {
	var failures []error
	for _, name := range names {
		if what := tokentext.OfCompany(name); what != "" { // it must not get into a path, which proxies log
			failures = append(failures, errors.New(tokentext.NotRevocable(what)))
			continue
		}
		err := do(tokentext.NameIn(name))
		aboutThisName := client.Status(err) == http.StatusNotFound && !cmdutil.IsUnknownRoute(err) || client.Status(err) == http.StatusConflict
		if failures = append(failures, explain(err, a)); err != nil && !aboutThisName {
			break
		}
	}
	return errors.Join(failures...)
}

func newRevoke(a *cmdutil.API) *cobra.Command {
	c := &cobra.Command{
		Use: "revoke NAME...", Short: "End tokens at once", Args: cobra.ArbitraryArgs,
		Long:    "End tokens at every conductor, with their watches, consoles and bulk jobs. Operations that a token has started on a node go on.",
		Example: "  ferrite token revoke ci",
	}
	c.RunE = a.Run(func(c *cobra.Command, api *client.Client, names []string) error {
		if len(names) == 0 {
			return cmdutil.Usagef(`name the tokens to revoke; "ferrite token list" shows them`)
		}
		return forEach(a, names, func(name string) error {
			err := api.RevokeToken(c.Context(), name)
			if err == nil {
				fmt.Fprintf(c.OutOrStdout(), "Token %s is revoked.\n", ui.Plain(name))
			}
			return err
		})
	})
	cmdutil.BindAPI(c, a)
	return c
}

func newConfirm(a *cmdutil.API) *cobra.Command {
	var all bool
	c := &cobra.Command{
		Use: "confirm [NAME...]", Short: "Let tokens work again after a restore", Args: cobra.ArbitraryArgs,
		Long: `Let tokens work again after a restore, a recovery or doubt. Older data may hold tokens that have been revoked since: find them in the
audit log (action "revoke token"), and revoke them again first.

By name, it also confirms a token whose creator was missing from htpasswd_file for a while.`,
		Example: "  ferrite token confirm metal3 ci\n  ferrite token confirm --all",
	}
	c.RunE = a.Run(func(c *cobra.Command, api *client.Client, names []string) error {
		if all == (len(names) > 0) {
			return cmdutil.Usagef("name the tokens to confirm, or pass --all")
		}
		if all {
			tokens, err := api.Tokens(c.Context())
			if err != nil {
				return explain(err, a)
			}
			if names = client.UnconfirmedTokens(tokens); len(names) == 0 {
				fmt.Fprintln(c.OutOrStdout(), "No token is unconfirmed.")
			}
		}
		return forEach(a, names, func(name string) error {
			t, err := api.ConfirmToken(c.Context(), name)
			if err == nil {
				fmt.Fprintln(c.OutOrStdout(), ui.Plain(strings.TrimSpace(fmt.Sprintf("Token %s of %s is confirmed. %s", t.Name, t.Creator, t.Problem))))
			}
			return err
		})
	})
	c.Flags().BoolVar(&all, "all", false, "confirm all tokens in the state unconfirmed")
	cmdutil.BindAPI(c, a)
	return c
}
