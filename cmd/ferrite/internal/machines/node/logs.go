// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"cmp"
	"fmt"
	"io"
	"os"
	"slices"

	"github.com/dustin/go-humanize"
	"github.com/spf13/cobra"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/deploy/ramdisklogs/logbundle"
)

type logsCommand struct {
	id, file, save, output string
	files, force           bool
}

func newLogs(a *cmdutil.API) *cobra.Command {
	var l logsCommand
	c := &cobra.Command{
		Use: "logs NODE", Short: "Read the kept logs of a node's ramdisk", Args: oneNode,
		Long: `List the logs that the conductors have kept of a node's ramdisk, the newest first. They are kept after a failure, or always
with agent.deploy_logs_collect = always. Secrets are masked.

--files, --file and --save read the newest logs that have files, or those named by --id.`,
		Example: "  ferrite node logs r07n09\n" +
			"  ferrite node logs r07n09 --file journal\n" +
			"  ferrite node logs r07n09 --save r07n09.tar.gz",
		RunE: a.Run(func(c *cobra.Command, api *client.Client, args []string) error {
			return cmdutil.Explain(l.run(c, api, args[0]), a)
		}),
	}
	f := c.Flags()
	f.StringVar(&l.id, "id", "", "the logs to read, as the list names them; alone it lists their files")
	f.BoolVar(&l.files, "files", false, "list the files")
	f.StringVar(&l.file, "file", "", "print the file with this name, like journal")
	f.StringVar(&l.save, "save", "", "write all files to this path, as a gzipped tar archive")
	cmdutil.AllowOverwrite(f, &l.force, "the file of --save")
	c.MarkFlagsMutuallyExclusive("files", "file", "save")
	cmdutil.OutputFlag(c, &l.output, "table", "json", "yaml")
	return c
}

func (l *logsCommand) run(c *cobra.Command, api *client.Client, ident string) error {
	if l.save != "" {
		if err := cmdutil.RefuseExisting(l.save, l.force); err != nil {
			return err
		}
	}
	if l.id == "" {
		list, err := api.RamdiskLogs(c.Context(), ident)
		if err != nil {
			return err
		}
		for _, x := range list.NotAsked {
			ui.Warn(c.ErrOrStderr(), fmt.Sprintf("conductor %s was not asked, and may keep more logs: %s", x.Conductor, x.Reason))
		}
		ui.Warn(c.ErrOrStderr(), list.Warnings...)
		if !l.files && l.file == "" && l.save == "" {
			return l.printList(c.OutOrStdout(), ident, list)
		}
		newest := slices.IndexFunc(list.Logs, func(x client.RamdiskLog) bool { return x.FileCount > 0 })
		if newest < 0 {
			return fmt.Errorf("no files of a ramdisk were found for %[1]s: see \"ferrite node logs %[1]s\"", ident)
		}
		if l.id = list.Logs[newest].ID; newest > 0 {
			ui.Warn(c.ErrOrStderr(), fmt.Sprintf("the newest logs have no files (%s), so these are the older %s", list.Logs[0].Problem, l.id))
		}
	}
	switch {
	case l.save != "":
		return l.saveArchive(c, api, ident)
	case l.file != "":
		return l.printFile(c, api, ident)
	default:
		return l.printFiles(c, api, ident)
	}
}

func (l *logsCommand) printList(out io.Writer, ident string, list client.RamdiskLogList) error {
	if l.output != "table" {
		return ui.Print(out, list, l.output)
	}
	if len(list.Logs) == 0 {
		_, err := fmt.Fprintf(out, "No ramdisk logs of %s were found. By default, they are kept only after a failure (agent.deploy_logs_collect).\n"+
			"If the work has failed, check the machine's console: an agent that never reached a conductor leaves none.\n", ident)
		return err
	}
	w, colour := ui.NewTable("ID", "Time (UTC)", "Flow", "Result", "Conductor", "Files", "Size", "Problem"), ui.PaletteFor(out)
	for _, x := range list.Logs {
		result := "ok"
		if x.Failed {
			result = colour.Paint(ui.Red, "failed")
		}
		w.Add(ui.Plain(x.ID), x.Time.UTC().Format("2006-01-02 15:04:05"), ui.Plain(x.Flow), result, ui.Plain(x.Conductor), x.FileCount, byteSize(x.Size),
			ui.Plain(cmp.Or(x.Problem, "-")))
	}
	return w.Print(out)
}

func byteSize(size int64) string { return humanize.Bytes(uint64(max(size, 0))) }

func (l *logsCommand) printFiles(c *cobra.Command, api *client.Client, ident string) error {
	files, err := api.RamdiskLogFiles(c.Context(), ident, l.id)
	if err != nil {
		return err
	}
	if l.output != "table" {
		return ui.Print(c.OutOrStdout(), map[string]any{"id": l.id, "files": files}, l.output)
	}
	w := ui.NewTable("File", "Size", "Kept")
	for _, f := range files {
		kept := "all"
		if f.Cut {
			kept = "the end"
		}
		w.Add(ui.Plain(f.Name), byteSize(f.Size), kept)
	}
	return w.Print(c.OutOrStdout())
}

func (l *logsCommand) printFile(c *cobra.Command, api *client.Client, ident string) error {
	text, err := api.RamdiskLogText(c.Context(), ident, l.id, l.file)
	if err != nil {
		return err
	}
	if l.output != "table" {
		return ui.Print(c.OutOrStdout(), map[string]any{"id": l.id, "name": l.file, "text": text}, l.output)
	}
	_, err = io.WriteString(c.OutOrStdout(), logbundle.Printable(text))
	return err
}

func (l *logsCommand) saveArchive(c *cobra.Command, api *client.Client, ident string) error {
	archive, err := api.RamdiskLogArchive(c.Context(), ident, l.id)
	if err != nil {
		return err
	}
	if err := cmdutil.WriteFile(l.save, func(f *os.File) error { _, err := f.Write(archive); return err }); err != nil {
		return err
	}
	if l.output != "table" {
		return ui.Print(c.OutOrStdout(), map[string]any{"id": l.id, "path": l.save, "size": len(archive)}, l.output)
	}
	_, err = fmt.Fprintf(c.OutOrStdout(), "Saved %s to %s (%s).\n", ui.Plain(l.id), l.save, byteSize(int64(len(archive))))
	return err
}
