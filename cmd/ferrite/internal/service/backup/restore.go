// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"ferrite/cluster/conductor"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/settings"
	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/internal/text/prose"
	"ferrite/persistence/archive"
	"ferrite/persistence/datadir"
)

// restoreFlags describe the conductor that a backup is restored for.
type restoreFlags struct {
	dir, name        string
	keyFiles         []string
	protectAvailable bool
}

// NewRestore returns the command "ferrite restore".
func NewRestore() *cobra.Command {
	var to restoreFlags
	c := &cobra.Command{
		Use: "restore FILE --data-dir DIR --cluster-key-file FILE", Short: "Restore a backup into an empty data folder", Args: cmdutil.ExactArgs("FILE"),
		Long: `Restore a backup into DIR, which must be empty or missing. The whole file is checked first; a wrong key or a damaged file
leaves nothing behind.

Stop all old conductors first, or both they and the new one will command the same machines. Changes made after the backup
are lost, and its notifications are not sent again. Work that the backup has open is failed or stays held, and the command
lists those nodes. Nodes that an open job had yet to finish go into maintenance, because they may be in use by now. So do
all available nodes, until "ferrite node free" frees them. See docs/guides/BACKUP.md.

With --config, the settings supply the folder, the key and the name. They are read as "ferrite serve" reads them.

A backup taken during a key rotation may need both keys: repeat --cluster-key-file. The new folder uses the first one.`,
		Example: "  ferrite restore ferrite.backup --config /etc/ferrite/ferrite.yaml\n" +
			"  ferrite restore ferrite.backup --data-dir /var/lib/ferrite --cluster-key-file cluster.key",
		RunE: func(c *cobra.Command, args []string) error { return restore(c, args[0], to) },
	}
	f := c.Flags()
	settings.BindFiles(c)
	f.StringVar(&to.dir, "data-dir", "", "folder to create (required)")
	f.StringVar(&to.name, "name", "", "name of the conductor that will run on it (default: the host's name)")
	f.StringSliceVar(&to.keyFiles, "cluster-key-file", nil, "cluster key that the backup is encrypted with (required)")
	f.BoolVar(&to.protectAvailable, "protect-available", true, "hold the available nodes; give =false only if no machine was deployed since the backup")
	return c
}

// takeSettings fills in missing flags from the settings that "serve" would now have on the folder.
func (r *restoreFlags) takeSettings(c *cobra.Command) error {
	flags := pflag.NewFlagSet("", pflag.ContinueOnError)
	flags.String("data-dir", r.dir, "")
	flags.Lookup("data-dir").Changed = r.dir != ""
	s, err := settings.Peek(c, flags)
	if err != nil {
		return err
	}

	if r.dir == "" && s.Given("data_dir") {
		r.dir = s.String("data_dir")
	}
	if key := s.String("cluster_key_file"); len(r.keyFiles) == 0 && key != "" {
		r.keyFiles = []string{key}
	}
	r.name = cmp.Or(r.name, s.String("name"))
	return nil
}

// complete fills in missing flags. It returns the arguments of "serve" for the restored folder.
func (r *restoreFlags) complete(c *cobra.Command) (serve string, err error) {
	if files := settings.Named(c); len(files) > 0 {
		switch err := r.takeSettings(c); {
		case err == nil:
			serve = "--config " + strings.Join(files, " --config ") + " "
		case c.Flags().Changed("config"):
			return "", err
		default: // the flags may be enough
			ui.Warn(c.ErrOrStderr(), "The settings of FERRITE_CONFIG are not used: "+ui.OneLine(err))
		}
	}

	r.name = cmp.Or(r.name, conductor.Defaults().Name)
	switch {
	case r.dir == "":
		return "", errors.New("--data-dir is missing: wanted the folder to restore into, or --config with a file that sets data_dir")
	case len(r.keyFiles) == 0:
		return "", errors.New("--cluster-key-file is missing: wanted the cluster key that the backup is encrypted with")
	}
	return fmt.Sprintf("%s--data-dir %s --cluster-key-file %s --name %s", serve, r.dir, r.keyFiles[0], r.name), nil
}

func restore(c *cobra.Command, file string, to restoreFlags) error {
	serve, err := to.complete(c)
	if err != nil {
		return cmdutil.Usage(err)
	}
	keys, err := readKeys(to.keyFiles)
	if err != nil {
		return err
	}
	f, err := os.Open(file)
	if err != nil {
		return err
	}
	defer f.Close()
	bars := [2]string{"checking", "restoring"}
	step, finish := ui.Progress(c.ErrOrStderr(), bars[0])
	at := 1
	cfg := archive.RestoreConfig{Dir: to.dir, Name: to.name, Keys: keys, Logger: slog.New(slog.DiscardHandler), ProtectAvailable: to.protectAvailable}
	cfg.Progress = func(round, done, about int) {
		if round != at {
			finish()
			at = round
			step, finish = ui.Progress(c.ErrOrStderr(), bars[1])
		}
		step(done, about)
	}
	cfg.Interrupted = func() error {
		if c.Context().Err() != nil {
			return errors.New("the command was interrupted; repeat it to start over")
		}
		return nil
	}
	out, err := conductor.RestoreWith(f, cfg)
	finish()
	if err != nil {
		return fmt.Errorf("%s was not restored: %w%s", file, err, oldKeyHint(to.keyFiles, keys, wantedKeys(err)))
	}
	warnOfInactiveKey(c, keys[0], out.Info.Keys)

	w := c.OutOrStdout()
	fmt.Fprintf(w, "%s: restored %s of revision %d\n", to.dir, out.BriefContents(), out.Info.Rev)
	if out.Events > 0 {
		fmt.Fprintf(w, "%d earlier notifications are not sent again\n", out.Events)
	}
	if out.Unknown > 0 {
		fmt.Fprintf(w, "kept %s that this release does not know; if a newer release made the backup, restore with that one\n",
			prose.Count(out.Unknown, "record"))
	}
	if len(settings.Named(c)) == 0 {
		fmt.Fprintln(w, "users, TLS and addresses are not in a backup: start the service, or add your --config to this command")
	}
	if !out.Info.Marks.Has(datadir.AllMarks) {
		fmt.Fprintln(w, "with an ironic.conf, review what releases before 0.7.0 ignored in it, "+
			"and start once with --accept-ironic-options, because the backup records no such confirmation")
	}
	fmt.Fprintln(w, `API tokens may have been revoked since, so they do not work until an admin runs "ferrite token confirm"`)
	fmt.Fprintln(w, `with a company sign-in, later blocks of persons are lost: repeat them, then run "ferrite person confirm"`)
	fmt.Fprintln(w, "idempotency keys are forgotten, and power updates that Nova has missed are not sent")
	fmt.Fprintln(w, "in a cluster, stop the other conductors before this one starts; they join again with empty data folders")
	fmt.Fprintln(w, "the first reading of each machine corrects its record and switches nothing")
	printOpenNodes(w, out.Open)
	printProtectedNodes(w, out.Protected)
	fmt.Fprintln(w, "next: ferrite serve", serve)
	if out.Held > 0 {
		fmt.Fprintf(w, "maintenance holds %s, because machines may have been deployed since the backup; adopt those, and free the others\n",
			prose.Count(out.Held, "available node"))
		fmt.Fprintln(w, "then: ferrite node free")
	}
	return nil
}

// printOpenNodes lists the nodes whose work the restore has ended or left held, one line for each kind.
func printOpenNodes(w io.Writer, open []archive.OpenNode) {
	if len(open) == 0 {
		return
	}
	names := map[string][]string{}
	for _, n := range open {
		var what []string
		if n.Was != n.Is {
			what = append(what, fmt.Sprintf("was %q, is now %q", n.Was, n.Is))
		} else if n.Operation == "" {
			what = append(what, fmt.Sprintf("stays in %q", n.Is))
		}
		if n.Operation != "" {
			what = append(what, fmt.Sprintf("%q is not continued", n.Operation))
		}
		kind := strings.Join(what, "; ")
		names[kind] = append(names[kind], n.Name)
	}
	fmt.Fprintf(w, "the backup has work open on %s, which may be in use by now; check each machine before you start that work again:\n", prose.Count(len(open), "node"))
	printNames(w, names)
}

// printProtectedNodes lists the nodes that open jobs had yet to finish, one line for each job.
func printProtectedNodes(w io.Writer, protected []archive.ProtectedNode) {
	if len(protected) == 0 {
		return
	}
	names := map[string][]string{}
	for _, n := range protected {
		why := "pending in job " + n.Job
		names[why] = append(names[why], n.Name)
	}
	fmt.Fprintf(w, "maintenance protects %s, which may be in use by now; check each machine before you unset it:\n", prose.Count(len(protected), "node"))
	printNames(w, names)
}

// printNames prints one sorted line of names for each key.
func printNames(w io.Writer, names map[string][]string) {
	for _, key := range slices.Sorted(maps.Keys(names)) {
		fmt.Fprintf(w, "  %s: %s\n", key, ui.Plain(strings.Join(slices.Sorted(slices.Values(names[key])), " ")))
	}
}
