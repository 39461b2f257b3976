// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ui

import (
	"fmt"
	"io"
	"os"
	"time"

	"github.com/vbauerster/mpb/v8"
	"github.com/vbauerster/mpb/v8/decor"
	"golang.org/x/sys/unix"
)

// NewBars draws progress bars of the given width on a terminal. A terminal that reports no size (0x0: serial lines, terminals of
// scripts) has 80 columns, as for everything else; mpb would draw nothing there.
func NewBars(w io.Writer, width int, every time.Duration) *mpb.Progress {
	options := []mpb.ContainerOption{mpb.WithOutput(w), mpb.WithWidth(width), mpb.WithRefreshRate(every)}
	if f, ok := w.(*os.File); ok {
		size, err := unix.IoctlGetWinsize(int(f.Fd()), unix.TIOCGWINSZ) //nolint:gosec // a descriptor
		if err == nil && (size.Col == 0 || size.Row == 0) {
			wide, _, _ := Terminal(w)
			options = append(options, mpb.WithOutput(struct{ io.Writer }{w}), mpb.WithWidth(wide), mpb.WithAutoRefresh()) // hides the terminal from mpb
		}
	}
	return mpb.New(options...)
}

// Progress shows a bar on a terminal and nothing elsewhere. about may be too low; 0 = not known.
func Progress(w io.Writer, what string) (step func(done, about int), finish func()) {
	if _, _, ok := Terminal(w); !ok {
		return func(int, int) {}, func() {}
	}
	p := NewBars(w, 40, 80*time.Millisecond)
	bar := p.AddBar(0, mpb.PrependDecorators(decor.Name(what+"  "), decor.CountersNoUnit("%d of %d  ")),
		mpb.AppendDecorators(decor.Elapsed(decor.ET_STYLE_GO, decor.WCSyncSpace)))
	return func(done, about int) {
			if done%100 == 0 || done == about {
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
	return UnlessStopped(delay, func() { fmt.Fprintf(w, "waiting for %s; after Ctrl-C the conductor goes on\n", Plain(what)) })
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
