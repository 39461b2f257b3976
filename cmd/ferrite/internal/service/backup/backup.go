// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"ferrite/client"
	"ferrite/cluster/clusterkey"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/persistence/archive"
	"ferrite/persistence/datadir"
)

// New returns the command "ferrite backup".
func New(env *cmdutil.Env) *cobra.Command {
	a, force, keep := env.API(), false, 0
	c := &cobra.Command{
		Use: "backup FILE", Short: "Write a backup of a running conductor", Args: cmdutil.ExactArgs("FILE"),
		Long: `Write a consistent backup of a running conductor to FILE: nodes, ports, history and unsent notifications. One
backup covers a whole cluster and blocks nothing. FILE appears only when it is complete, checked and on disk.

The passwords in it are encrypted with the cluster key, which it does not contain. Keep a copy of the key in another place.
If the conductor's key file alone does not open the backup, a warning says what else to keep.`,
		Example: "  ferrite backup ferrite-$(date +%F).backup\n" +
			"  ferrite backup --api https://conductor:6385 --user admin --password-file admin.pw /srv/backups/ferrite.backup",
		RunE: a.Run(func(c *cobra.Command, from *client.Client, args []string) error {
			if c.Flags().Changed("keep") {
				return backupAndPrune(c, args[0], from, keep)
			}
			return backup(c, args[0], from, force)
		}, client.WithUserAgent("ferrite-backup")),
	}
	cmdutil.BindAPI(c, a)
	c.Flags().IntVar(&keep, "keep", 0, "treat FILE as a folder: write a dated backup there, and keep only this many of them")
	cmdutil.AllowOverwrite(c.Flags(), &force, "FILE")
	return c
}

func backup(c *cobra.Command, file string, from *client.Client, force bool) error {
	if err := cmdutil.RefuseExisting(file, force); err != nil {
		return err
	}
	var report *archive.Report
	var size int64
	err := cmdutil.WriteFile(file, func(f *os.File) (err error) {
		if report, err = fetch(c.Context(), from, f, c.ErrOrStderr()); err != nil {
			return fmt.Errorf("no backup was written: %w", err)
		}
		if err := report.Err(); err != nil {
			return fmt.Errorf("no backup was written, because what the conductor sent has %w", err)
		}
		size, err = f.Seek(0, io.SeekCurrent)
		return err
	})
	if err != nil {
		return err
	}
	fmt.Fprintf(c.OutOrStdout(), "%s: %s, revision %d, %d bytes\n", file, report.BriefContents(), report.Info.Rev, size)
	fmt.Fprintf(c.OutOrStdout(), "restoring it needs the cluster key with fingerprint %s, which is not in it\n", strings.Join(report.Info.Keys, " and "))
	warnOfKeys(c, from, report.Info.Keys)
	return nil
}

// fetch writes the conductor's backup to w and verifies it while streaming.
func fetch(ctx context.Context, from *client.Client, w, bar io.Writer) (*archive.Report, error) {
	pr, pw := io.Pipe()
	type result struct {
		report *archive.Report
		err    error
	}
	checked := make(chan result, 1)
	step, finish := ui.Progress(bar, "backup")
	go func() {
		report, err := archive.CheckBackup(pr, nil, step)
		_ = pr.CloseWithError(err)
		checked <- result{report, err}
	}()
	_, err := from.Backup(ctx, io.MultiWriter(w, pw))
	_ = pw.CloseWithError(err) // nil means EOF
	check := <-checked
	finish()
	if err != nil && (check.err == nil || !errors.Is(err, check.err)) {
		return nil, err
	}
	return check.report, check.err
}

// NewVerify returns the command "ferrite verify".
func NewVerify() *cobra.Command {
	var keyFiles []string
	c := &cobra.Command{
		Use: "verify FILE|DATA_DIR", Short: "Check a backup or a data folder", Args: cmdutil.ExactArgs("FILE or DATA_DIR"),
		Long: `Check a backup, or the data folder of a stopped conductor: every checksum and record, the digest of all records,
and that records, names, addresses, log and snapshots agree.
Each problem is printed with its location; the exit code is 1 if there is one.

It changes nothing and opens no socket. A data folder is copied to TMPDIR first. With the cluster key it also decrypts the
passwords and the large values, such as config drives, without showing them.`,
		Example: "  ferrite verify ferrite-2026-11-21.backup\n" +
			"  ferrite verify /var/lib/ferrite --cluster-key-file /var/lib/ferrite/cluster.key",
		RunE: func(c *cobra.Command, args []string) error { return verify(c, args[0], keyFiles) },
	}
	c.Flags().StringSliceVar(&keyFiles, "cluster-key-file", nil, "decrypt the secrets with this key (may be repeated)")
	return c
}

func verify(c *cobra.Command, path string, keyFiles []string) error {
	keys, err := readKeys(keyFiles)
	if err != nil {
		return err
	}
	info, err := os.Stat(path)
	if err != nil {
		return err
	}
	step, finish := ui.Progress(c.ErrOrStderr(), "verify")
	var report *archive.Report
	if info.IsDir() {
		report, err = archive.CheckDir(path, keys, step)
	} else {
		report, err = verifyFile(path, keys, step)
	}
	finish()
	if err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	out := c.OutOrStdout()
	for _, p := range report.Problems {
		fmt.Fprintln(out, ui.Plain(p))
	}
	if n := len(report.Problems) + report.More; n > 0 {
		next := map[bool]string{true: datadir.StartToRepair, false: "use another backup"}[info.IsDir()]
		next += oldKeyHint(keyFiles, keys, report.Info.Keys)
		return fmt.Errorf("%s is not in order: %d problems%s; if it is damaged, %s", path, n, map[bool]string{true: ", of which the first are listed"}[report.More > 0], next)
	}
	if info.IsDir() {
		fmt.Fprintf(out, "%s is in order: %s, revision %d, %d log entries\n", path, report.Contents(), report.Applied, report.Entries)
	} else {
		fmt.Fprintf(out, "%s is in order: %s, revision %d, format %d\n", path, report.Contents(), report.Applied, report.Info.Format)
	}
	if report.Digested {
		fmt.Fprintln(out, "the data matches its digest, so that no record is missing")
	}
	if report.Large > 0 {
		fmt.Fprintf(out, "%d large values of %d bytes, all complete and matching their checksums\n", report.Large, report.LargeBytes)
	}
	switch {
	case report.Opened:
		fmt.Fprintf(out, "%d secrets, all decrypted with the given key\n", report.Secrets)
	case len(report.Info.Keys) > 0:
		fmt.Fprintf(out, "%d secrets, not decrypted: they need the cluster key with fingerprint %s\n", report.Secrets, strings.Join(report.Info.Keys, " and "))
	default:
		fmt.Fprintf(out, "%d secrets, not decrypted: no --cluster-key-file was given\n", report.Secrets)
	}
	return nil
}

func verifyFile(path string, keys [][]byte, step func(done, about int)) (*archive.Report, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	return archive.CheckBackup(f, keys, step)
}

func readKeys(files []string) ([][]byte, error) {
	var keys [][]byte
	for _, file := range files {
		more, err := clusterkey.ReadAll(file)
		if err != nil {
			return nil, err
		}
		keys = append(keys, more...)
	}
	return keys, nil
}

// datedBackup is the time layout of the file names that --keep writes. They sort by age.
const datedBackup = "ferrite-20060102T150405Z.backup"

// backupAndPrune writes a dated backup into dir. Only after that has succeeded does it delete the oldest ones beyond keep.
func backupAndPrune(c *cobra.Command, dir string, from *client.Client, keep int) error {
	if keep < 1 {
		return cmdutil.Usagef("--keep is %d: wanted 1 or more", keep)
	}
	entries, err := os.ReadDir(dir)
	if err != nil {
		return cmdutil.Usagef("with --keep, wanted an existing folder: %w", err)
	}
	name := time.Now().UTC().Format(datedBackup)
	if err := backup(c, filepath.Join(dir, name), from, true); err != nil {
		return err
	}
	var older []string
	for _, e := range entries {
		if _, err := time.Parse(datedBackup, e.Name()); err == nil && e.Type().IsRegular() && e.Name() != name {
			older = append(older, filepath.Join(dir, e.Name()))
		}
	}
	for _, file := range older[:max(0, len(older)+1-keep)] {
		if err := os.Remove(file); err != nil {
			return err
		}
		fmt.Fprintln(c.OutOrStdout(), "deleted", file)
	}
	return nil
}
