// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/spf13/cobra"
	"github.com/vbauerster/mpb/v8"
	"github.com/vbauerster/mpb/v8/decor"

	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/settings"
	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/internal/text/prose"
	"ferrite/internal/text/redact"
)

// maxPart is the size of a part of a bundle in bytes; the end of a longer one is kept.
const maxPart = 4 << 20

// NewSupportBundle returns the command "ferrite support-bundle".
func NewSupportBundle(env *cmdutil.Env) *cobra.Command {
	a := env.API()
	o := supportOptions{}
	c := &cobra.Command{
		Use: "support-bundle FILE.tar.gz", Short: "Collect diagnostics in one file, without secrets", Args: cmdutil.ExactArgs("FILE.tar.gz"),
		Long: `Collect diagnostics in one file: the findings of "ferrite doctor", settings, metrics, versions, node counts, the end of the
log with its audit lines, goroutines (with pprof_listen), and a check of the store.

Passwords, keys, hashes and tokens are removed, both by their known values and by their context. Names and addresses of nodes
stay. No file is written if a final search still finds a secret, or if a password is a plain word that its masks would give away.
Read the bundle before you share it: a log line can hold anything.

It changes nothing and works whether or not the conductor runs. FILE has mode 0600.`,
		Example: "  ferrite support-bundle ferrite-support.tar.gz --config /etc/ferrite/ferrite.yaml --data-dir /var/lib/ferrite\n" +
			"  ferrite support-bundle s.tar.gz --data-dir ferrite-data --log-file ferrite.log\n" +
			"  tar xzOf ferrite-support.tar.gz --wildcards '*/doctor.txt'",
		RunE: func(c *cobra.Command, args []string) error { return supportBundle(c, env, args[0], a, o) },
	}
	settings.Bind(c)
	settings.Hide(c)
	doctorFlags(c, a)
	f := c.Flags()
	cmdutil.AllowOverwrite(f, &o.force, "FILE")
	f.StringVar(&o.logFile, "log-file", "", "the conductor's log (default: systemd's journal of ferrite.service)")
	f.IntVar(&o.logLines, "log-lines", 5000, "number of log lines to include")
	f.BoolVar(&o.quiet, "no-probe", false, "write no file to time the disk, and send nothing to BMCs")
	f.BoolVar(&o.noVerify, "no-verify", false, "leave out the check of the store, which reads all of it")
	return c
}

type supportOptions struct {
	force, quiet, noVerify bool
	logFile                string
	logLines               int
}

// part is one file of a bundle; make returns its text, or why there is none.
type part struct {
	name string
	what string
	make func() (string, error)
}

func supportBundle(c *cobra.Command, env *cmdutil.Env, file string, a *cmdutil.API, o supportOptions) error {
	if o.logLines < 1 {
		return cmdutil.Usagef("--log-lines is %d: wanted 1 or more", o.logLines)
	}
	if err := cmdutil.RefuseExisting(file, o.force); err != nil {
		return err
	}
	b := &bundle{options: o}
	step, finish := stages(c.ErrOrStderr())
	step("doctor", 0, 13) // an estimate
	var err error
	if b.e, err = examine(c, env.Version, a, !o.quiet); err != nil {
		finish()
		return err
	}
	b.redactor, b.logged = b.e.known, sync.OnceValues(b.readLog)
	all := b.parts()
	for i, p := range all {
		step(p.name, i+1, len(all)+1)
		b.collect(p)
	}
	finish()
	if err := c.Context().Err(); err != nil {
		return fmt.Errorf("no bundle was written: %w", err)
	}
	if err := b.write(file); err != nil {
		return fmt.Errorf("no bundle was written: %w", err)
	}
	b.tell(c.OutOrStdout(), file)
	return nil
}

// bundle is what was collected.
type bundle struct {
	e        *examination
	redactor *redact.Redactor
	options  supportOptions
	logged   func() ([]string, error) // returns the end of the log, which is read once
	files    []bundled

	guessable []string // names the secrets that are plain words of a part
}

// bundled is a part as it will be written.
type bundled struct {
	name, what string
	text       string
	missing    string // why there is none, "" = there is
}

func (b *bundle) collect(p part) {
	f := bundled{name: p.name, what: p.what}
	text, err := p.make()
	if err != nil {
		text = ui.Plain(err.Error())
		f.missing = b.redactor.Text(text)
	} else {
		f.text = keepEnd(b.redactor.Text(text), maxPart)
	}
	b.files = append(b.files, f)
	if b.redactor.HoldsWord(text) {
		b.guessable = append(b.guessable, b.e.secretsIn(text)...)
	}
}

// keepEnd returns the last whole lines of a text, with a note about the truncation.
func keepEnd(text string, most int) string {
	if len(text) <= most {
		return text
	}
	end := text[len(text)-most:]
	if _, rest, ok := strings.Cut(end, "\n"); ok {
		end = rest
	}
	return fmt.Sprintf("[the first %d bytes are left out]\n%s", len(text)-len(end), end)
}

// write makes the file, 0600, whole or not at all.
func (b *bundle) write(file string) error {
	if len(b.guessable) > 0 {
		slices.Sort(b.guessable)
		return fmt.Errorf("readers could guess %s from the masks, because it is a plain word that occurs in the bundle. "+
			"Change that password, and try again", prose.And(slices.Compact(b.guessable)))
	}
	for _, f := range b.files { // check before the bundle is shared (L3)
		if b.redactor.Holds(f.text) || b.redactor.Holds(f.missing) {
			return fmt.Errorf("%s still holds a secret after masking: this is a bug, please report it", f.name)
		}
	}
	return cmdutil.WriteFile(file, func(f *os.File) error { return b.pack(f, time.Now().UTC().Truncate(time.Second)) })
}

func (b *bundle) pack(w io.Writer, at time.Time) error {
	zipped := gzip.NewWriter(w)
	t := tar.NewWriter(zipped)
	folder := "ferrite-support-" + at.Format("20060102-150405") + "/"
	for _, f := range append([]bundled{{name: "CONTENTS.txt", text: b.contents(at)}}, b.files...) {
		if f.missing != "" {
			continue
		}
		h := &tar.Header{Typeflag: tar.TypeReg, Name: folder + f.name, Mode: 0o600, Size: int64(len(f.text)), ModTime: at}
		if err := t.WriteHeader(h); err != nil {
			return err
		}
		if _, err := io.WriteString(t, f.text); err != nil {
			return err
		}
	}
	return errors.Join(t.Close(), zipped.Close())
}

// contents is what is in the bundle and what is not, and why.
func (b *bundle) contents(at time.Time) string {
	var out bytes.Buffer
	fmt.Fprintf(&out, "ferrite support-bundle of %s, ferrite %s. Secrets are replaced by %s.\n\n", at.Format(time.RFC3339), b.e.version, redact.Mask)
	for _, f := range b.files {
		if f.missing != "" {
			fmt.Fprintf(&out, "%-16s not there: %s\n", f.name, f.missing)
		} else {
			fmt.Fprintf(&out, "%-16s %8d bytes  %s\n", f.name, len(f.text), f.what)
		}
	}
	return out.String()
}

// tell prints what the bundle contains and omits.
func (b *bundle) tell(w io.Writer, file string) {
	size := int64(0)
	if info, err := os.Stat(file); err == nil {
		size = info.Size()
	}
	colour := ui.PaletteFor(w)
	fmt.Fprintf(w, "%s: %d bytes, without secrets; review it before you share it\n", file, size)
	for _, f := range b.files {
		if f.missing != "" {
			fmt.Fprintf(w, "  %-16s %s\n", f.name, colour.Paint(ui.Yellow, "left out: "+f.missing))
		} else {
			fmt.Fprintf(w, "  %-16s %8d bytes  %s\n", f.name, len(f.text), f.what)
		}
	}
}

// stages shows on a terminal which part is being collected, and nothing elsewhere.
func stages(w io.Writer) (step func(name string, done, of int), finish func()) {
	if !ui.IsTerminal(w) {
		return func(string, int, int) {}, func() {}
	}
	var now atomic.Value
	now.Store("")
	p := ui.NewBars(w, 40, 80*time.Millisecond)
	bar := p.AddBar(0, mpb.PrependDecorators(decor.Any(func(decor.Statistics) string { return fmt.Sprintf("collecting %-16s ", now.Load()) })),
		mpb.AppendDecorators(decor.CountersNoUnit("%d of %d")))
	return func(name string, done, of int) {
			now.Store(name)
			bar.SetTotal(int64(of), false)
			bar.SetCurrent(int64(done))
		}, func() {
			bar.SetTotal(-1, true)
			p.Wait()
		}
}
