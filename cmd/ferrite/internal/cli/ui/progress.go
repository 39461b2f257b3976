// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ui

import (
	"cmp"
	"fmt"
	"io"
	"time"

	"github.com/vbauerster/mpb/v8"
	"github.com/vbauerster/mpb/v8/decor"
	"golang.org/x/term"
)

// NewBars draws progress bars of the given width on a terminal. A terminal that reports no size (0x0: serial lines, terminals of
// scripts) has 80 columns, as for everything else; mpb would draw nothing there.
func NewBars(w io.Writer, width int, every time.Duration) *mpb.Progress {
	options := []mpb.ContainerOption{mpb.WithOutput(w), mpb.WithWidth(width), mpb.WithRefreshRate(every)}
	if columns, rows, err := term.GetSize(descriptor(w)); err == nil && (columns == 0 || rows == 0) {
		sizeless := struct{ io.Writer }{w} // mpb cannot ask this one for its size
		options = append(options, mpb.WithOutput(sizeless), mpb.WithWidth(cmp.Or(columns, 80)), mpb.WithAutoRefresh(), mpb.ForceTTY())
	}
	return mpb.New(options...)
}

// Progress shows a bar on a terminal and nothing elsewhere. about may be too low; 0 = not known.
func Progress(w io.Writer, what string) (step func(done, about int), finish func()) {
	return ProgressEvery(w, what, 100)
}

// ProgressEvery is Progress for a bar that moves when done is a multiple of every.
func ProgressEvery(w io.Writer, what string, every int) (step func(done, about int), finish func()) {
	if !IsTerminal(w) {
		return func(int, int) {}, func() {}
	}
	p := NewBars(w, 40, 80*time.Millisecond)
	bar := AddCounter(p, what, 0)
	return func(done, about int) {
			if done%every == 0 || done == about {
				bar.SetTotal(int64(max(about, done+1)), false)
				bar.SetCurrent(int64(done))
			}
		}, func() {
			bar.SetTotal(-1, true)
			p.Wait()
		}
}

// QuietWait is how long a command waits before it says for what.
var QuietWait = 3 * time.Second

// SayWaiting explains a silence: it writes what the command waits for unless stop is called within the delay.
func SayWaiting(w io.Writer, delay time.Duration, what string) (stop func()) {
	return UnlessStopped(delay, func() { fmt.Fprintf(w, "waiting for %s; after Ctrl-C the conductor continues\n", Plain(what)) })
}

// UnlessStopped calls say after the delay. stop cancels the call, or waits for its end.
func UnlessStopped(delay time.Duration, say func()) (stop func()) {
	said := make(chan struct{})
	timer := time.AfterFunc(delay, func() {
		defer close(said)
		say()
	})
	return func() {
		if !timer.Stop() {
			<-said
		}
	}
}

// AddCounter adds a bar that shows a label, "3 of 9" and the elapsed time. A total of 0 can be set later.
func AddCounter(p *mpb.Progress, label string, total int, options ...mpb.BarOption) *mpb.Bar {
	return p.AddBar(int64(total), append(options, mpb.PrependDecorators(decor.Name(label+"  "), decor.CountersNoUnit("%d of %d  ")),
		mpb.AppendDecorators(decor.Elapsed(decor.ET_STYLE_GO, decor.WCSyncSpace)))...)
}
