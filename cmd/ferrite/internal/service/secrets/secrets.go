// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package secrets

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"path/filepath"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/internal/sched/ctxtime"
)

// New returns the command "ferrite secrets".
func New(env *cmdutil.Env) *cobra.Command {
	return cmdutil.Group("secrets", "Rotate the key that encrypts BMC passwords", `BMC passwords and other secrets are encrypted with the cluster key before they are stored. These commands name
keys by fingerprints, which are safe to share. See docs/guides/BACKUP.md.`,
		"  ferrite secrets status\n  ferrite secrets rotate\n  ferrite secrets drop", newRotate(env), newDrop(env), newStatus(env))
}

func newRotate(env *cmdutil.Env) *cobra.Command {
	a, file, finger := env.API(), "", ""
	c := &cobra.Command{
		Use: "rotate", Short: "Re-encrypt all secrets with a new cluster key", Args: cmdutil.NoArgs,
		Long: `Replace the cluster key and re-encrypt every record with the new one. Requests are not blocked. A conductor that is killed
meanwhile continues at its next start, with either key.

Every setup from "ferrite cluster init" is a cluster, even with one conductor, and does not send the new key over the network.
Make the key with "ferrite cluster key", append it to the --cluster-key-file of every conductor, reload each ("systemctl reload
ferrite"), and check with "ferrite secrets status". Then run this command once; it refuses unless all have the key. Finish with
"ferrite secrets drop".

A single conductor that was set up without "ferrite cluster init" needs only this command. It generates the key, or reads
--new-key-file on its own host. The new key replaces the old one in the key file.

The old key is kept as FILE.old-FINGERPRINT: delete it when no backup needs it any more.

If the old key has leaked, change the BMC passwords too: it still decrypts old backups and disks.`,
		Example: "  ferrite cluster key >> /etc/ferrite/cluster.key && systemctl reload ferrite   # with one conductor\n" +
			"  ferrite secrets rotate\n" +
			"  ferrite secrets drop",
		RunE: func(c *cobra.Command, _ []string) error { return rotateSecrets(c, a, file, finger) },
	}
	cmdutil.BindAPI(c, a)
	c.Flags().StringVar(&file, "new-key-file", "", "without \"cluster init\": file with the new key, as \"ferrite cluster key\" prints it (default: the conductor makes one)")
	c.Flags().StringVar(&finger, "key", "", "cluster: fingerprint of the new key (default: the only other one that they know)")
	return c
}

func rotateSecrets(c *cobra.Command, a *cmdutil.API, file, finger string) error {
	if file != "" {
		var err error
		if file, err = filepath.Abs(file); err != nil {
			return err
		}
	}
	return runRotationStep(c, a, "sealing",
		func(ctx context.Context, to *client.Client) error {
			if err := to.RotateKey(ctx, file, finger); err != nil {
				return fmt.Errorf("the key was not changed: %w", err)
			}
			return nil
		},
		func(before, s client.KeyStatus, done int) string {
			if s.OldKey != "" {
				return fmt.Sprintf("re-encrypted: %d records, with the key with fingerprint %s, on %d conductors", done, s.Key, len(s.Members))
			}
			return fmt.Sprintf("re-encrypted: %d records, with the key with fingerprint %s; nothing is encrypted with %s any more, and its sessions have ended", done, s.Key, before.Key)
		})
}

func newDrop(env *cmdutil.Env) *cobra.Command {
	a := env.API()
	c := &cobra.Command{
		Use: "drop", Short: "Drop the old cluster key of several conductors, after a rotation", Args: cmdutil.NoArgs,
		Long: `Finish the key rotation of a cluster. Each conductor checks that the old key is unused, truncates its log after a new
snapshot, and moves the key from its --cluster-key-file to FILE.old-FINGERPRINT, which older backups need. If it cannot write
the file, "ferrite secrets status" on that conductor names the line to remove.

The command refuses while a rotation is running or a conductor is down: start that conductor, or evict it if it is lost.`,
		Example: "  ferrite secrets drop",
		RunE: func(c *cobra.Command, _ []string) error {
			return runRotationStep(c, a, "dropping",
				func(ctx context.Context, to *client.Client) error { return to.DropKey(ctx) },
				func(before, s client.KeyStatus, _ int) string {
					return fmt.Sprintf("dropped: the key with fingerprint %s, on %d conductors; %s is the only one in use", before.OldKey, len(s.Members), s.Key)
				})
		},
	}
	cmdutil.BindAPI(c, a)
	return c
}

// runRotationStep begins a step of a rotation and waits for its end.
func runRotationStep(c *cobra.Command, a *cmdutil.API, what string, begin func(context.Context, *client.Client) error, ended func(before, after client.KeyStatus, done int) string) error {
	ctx := c.Context()
	to, err := a.Client(client.WithUserAgent("ferrite-secrets"))
	if err != nil {
		return err
	}
	defer to.Close()
	before, err := to.KeyStatus(ctx)
	if err != nil {
		return err
	}
	if err := begin(ctx, to); err != nil {
		return err
	}
	step, finish := ui.Progress(c.ErrOrStderr(), what)
	problem, silent := "", 0
	dropsKey := len(before.Members) == 0 || before.Phase != "" // a cluster's first step drops none
	endsSession := dropsKey && a.UsesSession()
	for {
		s, err := to.KeyStatus(ctx)
		switch {
		case endsSession && client.Status(err) == http.StatusUnauthorized:
			finish()
			fmt.Fprintln(c.OutOrStdout(), "the sessions of the old key have ended, and so has yours")
			fmt.Fprintln(c.OutOrStdout(), `next: "ferrite login", and then "ferrite secrets status" shows whether anything is left to do`)
			return nil
		case err != nil && len(before.Members) > 1 && ctx.Err() == nil && silent < maxSilent:
			silent++ // an election, or it is being restarted
		case err != nil:
			finish()
			return fmt.Errorf("the rotation continues in the background, \"ferrite secrets status\" shows its progress: %w", err)
		default:
			silent = 0
			done := max(s.Resealed-before.Resealed, 0)
			step(done, done+s.Left)
			if s.Rotating == "" {
				finish()
				fmt.Fprintln(c.OutOrStdout(), ended(before, s, done))
				printKeyAdvice(c, s)
				return nil
			}
			if s.Problem != problem {
				problem = s.Problem
				if problem != "" {
					fmt.Fprintln(c.ErrOrStderr(), "waiting:", ui.Plain(problem))
				}
			}
		}
		if !ctxtime.Sleep(ctx, 100*time.Millisecond) {
			finish()
			return fmt.Errorf("the rotation continues in the background: \"ferrite secrets status\" shows its progress")
		}
	}
}

// maxSilent is how many times in a row one of several conductors may not answer.
const maxSilent = 100

func newStatus(env *cmdutil.Env) *cobra.Command {
	a := env.API()
	var output string
	c := &cobra.Command{
		Use: "status", Short: "Show the key in use and the progress of a rotation", Args: cmdutil.NoArgs,
		Long: `Show the fingerprint of the cluster key and the progress of a rotation. In a cluster, also show the keys of each conductor
and the next step.`,
		Example: "  ferrite secrets status\n" +
			"  ferrite secrets status -o json | jq .left",
		RunE: a.Run(func(c *cobra.Command, api *client.Client, _ []string) error {
			s, err := api.KeyStatus(c.Context())
			if err != nil {
				return err
			}
			if output != "text" {
				return ui.Print(c.OutOrStdout(), s, output)
			}
			fmt.Fprintln(c.OutOrStdout(), "key", s.Key)
			switch {
			case s.Rotating != "" && s.Phase != "":
				fmt.Fprintf(c.OutOrStdout(), "rotating from %s to %s, %s: %d records re-encrypted, %d left\n", s.Rotating, s.NewKey, s.Phase, s.Resealed, s.Left)
			case s.Rotating != "":
				fmt.Fprintf(c.OutOrStdout(), "rotating from %s, %d records re-encrypted, %d left\n", s.Rotating, s.Resealed, s.Left)
			case s.OldKey != "":
				fmt.Fprintf(c.OutOrStdout(), "rotated from %s, which still decrypts\n", s.OldKey)
			}
			if err := keysOf(c.OutOrStdout(), s.Members); err != nil {
				return err
			}
			if s.Problem != "" {
				fmt.Fprintln(c.OutOrStdout(), "waiting:", ui.Plain(s.Problem))
			}
			printKeyAdvice(c, s)
			return nil
		}, client.WithUserAgent("ferrite-secrets")),
	}
	cmdutil.BindAPI(c, a)
	cmdutil.OutputFlag(c, &output, "text", "json", "yaml")
	return c
}

// keysOf lists which keys each of several conductors knows.
func keysOf(w io.Writer, members []client.KeyMember) error {
	if len(members) == 0 {
		return nil
	}
	t := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	fmt.Fprintln(t, "\nConductor\tSeals with\tOpens too")
	for _, m := range members {
		if m.Problem != "" {
			fmt.Fprintf(t, "%s\tdoes not answer: %s\n", ui.Plain(m.Name), ui.Plain(m.Problem))
			continue
		}
		fmt.Fprintf(t, "%s\t%s\t%s\n", ui.Plain(m.Name), ui.Plain(m.Key), ui.Plain(strings.Join(m.Others, " ")))
	}
	fmt.Fprintln(t)
	return t.Flush()
}

// printKeyAdvice prints where the key is stored, or what the user must do with it.
func printKeyAdvice(c *cobra.Command, s client.KeyStatus) {
	switch {
	case s.NextStep != "":
		fmt.Fprintln(c.OutOrStdout(), "next:", ui.Plain(s.NextStep))
	case s.KeyFile != "" && len(s.Members) > 1:
		fmt.Fprintln(c.OutOrStdout(), "each conductor has its own key file; on the one that answered, the key is kept in", ui.Plain(s.KeyFile))
	case s.KeyFile != "":
		fmt.Fprintln(c.OutOrStdout(), "the key is kept in", ui.Plain(s.KeyFile))
	}
}
