// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package login

import (
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/internal/text/prose"
)

// New returns the command "ferrite login".
func New(env *cmdutil.Env) *cobra.Command {
	var project string
	var printSession bool
	a := env.API()
	c := &cobra.Command{
		Use: "login", Short: "Sign in with your company account", Args: cmdutil.NoArgs,
		Long: `Sign in with your company account. The command shows a code, which you approve in a browser on any device.

The session is kept in ~/.config/ferrite/logins, for the addresses in --api. Later commands use it unless they are given a user or
FERRITE_API_TOKEN. See docs/guides/SIGN-IN.md.`,
		Example: "  ferrite login\n  ferrite login --project team-a\n  export OS_TOKEN=$(ferrite login --print)",
		RunE: func(c *cobra.Command, _ []string) error {
			if c.Flags().Changed("project") && project == "" {
				return cmdutil.Usagef("--project is empty: name a project, or leave the flag out")
			}
			access, err := a.Resolve()
			if err != nil {
				return err
			}
			session, err := signIn(c, a, access, project)
			if err != nil {
				return err
			}
			report(c.ErrOrStderr(), session)
			if printSession {
				_, err := fmt.Fprintln(c.OutOrStdout(), ui.Plain(session.Token))
				return err
			}
			if err := access.SaveLogin(session.Token); err != nil {
				return fmt.Errorf("the session cannot be saved; use --print, and put it into FERRITE_API_TOKEN: %w", err)
			}
			if access.HasOtherLogin() {
				ui.Warn(c.ErrOrStderr(), "FERRITE_API_USER, FERRITE_API_TOKEN and --user come before this session: unset them to use it.")
			}
			return nil
		},
	}
	c.Flags().StringVar(&project, "project", "", "act in this project (default: the whole system if you have a role there, else your first project)")
	c.Flags().BoolVar(&printSession, "print", false, "print the session as a token for other programs, and do not keep it")
	cmdutil.BindAPI(c, a)
	return c
}

func signIn(c *cobra.Command, a *cmdutil.API, access *cmdutil.Access, project string) (client.Session, error) {
	api := access.Client(client.WithToken(""), client.WithBasicAuth("", ""))
	defer api.Close()
	p, err := api.StartSignIn(c.Context(), project)
	if err != nil {
		return client.Session{}, cmdutil.AsSaid(err, a)
	}
	out := c.ErrOrStderr()
	fmt.Fprintf(out, "Open %s in a browser, and enter the code %s\n", ui.Plain(p.URL), ui.Plain(p.UserCode))
	if p.CompleteURL != "" {
		fmt.Fprintf(out, "Or open %s\n", ui.Plain(p.CompleteURL))
	}
	fmt.Fprintf(out, "Waiting for your approval until %s.\n", time.Now().Add(time.Duration(p.ExpiresIn)*time.Second).Format(time.TimeOnly))
	session, err := api.AwaitSignIn(c.Context(), p)
	return session, cmdutil.AsSaid(err, a)
}

func report(w io.Writer, s client.Session) {
	scope := "the whole system"
	if s.Project != "" {
		scope = "the project " + s.Project
	}
	fmt.Fprintln(w, ui.Plain(fmt.Sprintf("Signed in as %s, with the role %s in %s, until %s.", s.User, s.Role, scope, s.ExpiresAt.Format(time.RFC3339))))
	if s.Warning != "" {
		ui.Warn(w, s.Warning)
	}
	if others := slices.DeleteFunc(s.Projects, func(p string) bool { return p == s.Project }); len(others) > 0 {
		fmt.Fprintf(w, "You also have a role in %s: choose one with --project.\n", ui.Plain(prose.And(others)))
	}
}

// NewLogout returns the command "ferrite logout".
func NewLogout(env *cmdutil.Env) *cobra.Command {
	a := env.API()
	c := &cobra.Command{
		Use: "logout", Short: `End the session of "ferrite login"`, Args: cmdutil.NoArgs,
		Long: `End the session that "ferrite login" has kept for the addresses in --api, and one in FERRITE_API_TOKEN. Copies of it end too.
If no conductor can store that, the command fails and keeps the session, so that you can try again.`,
		Example: "  ferrite logout",
		RunE: func(c *cobra.Command, _ []string) error {
			access, err := a.Resolve()
			if err != nil {
				return err
			}
			sessions := access.Sessions()
			for _, api := range sessions {
				ended, err := api.SignOut(c.Context())
				api.Close()
				if err != nil {
					return fmt.Errorf("the session is kept in ~/.config/ferrite/logins, so that you can try again: %w", cmdutil.AsSaid(err, a))
				}
				if !ended {
					ui.Warn(c.ErrOrStderr(), "a copy of the session works until it expires, or until the cluster's upgrade is finished.")
				}
			}
			if err := access.ForgetLogin(); err != nil {
				return err
			}
			if len(sessions) == 0 {
				fmt.Fprintf(c.OutOrStdout(), "There is no session for %s.\n", access.Base)
				return nil
			}
			fmt.Fprintln(c.OutOrStdout(), "Signed out.")
			return nil
		},
	}
	cmdutil.BindAPI(c, a)
	return c
}
