// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package console

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"sync"
	"time"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/console/stream"
)

// reconnectTime is how long a session waits for the API to return, and piped input for the line to open.
const reconnectTime = 2 * time.Minute

// ErrGone ends a session that had started: exit code 3.
var ErrGone = errors.New("the console is gone")

// errInputLost ends piped input, because a script with a missing line can do harm.
var errInputLost = errors.New("some input may not have arrived, so no more was typed: --log shows what the machine echoed")

// pipedAtRisk is how long piped input may have waited in a connection before its loss is noticed.
const pipedAtRisk = 30 * time.Second

// consoleSession is a terminal or a pipe that is connected to a console.
type consoleSession struct {
	*consoleCommand
	name       string
	out, notes io.Writer
	leave      context.CancelCauseFunc
	suspend    func()

	mu      sync.Mutex      // guards the rest, and the writers
	conn    *client.Console // nil while it reconnects
	status  stream.Status
	filter  stream.Filter
	midLine bool
	quiet   bool      // markers are hidden
	active  time.Time // of the last output
	piped   time.Time // of the last input from a pipe
}

func (o *consoleCommand) connect(c *cobra.Command, args []string) error {
	ctx, leave := context.WithCancelCause(c.Context())
	defer leave(nil)
	s := &consoleSession{consoleCommand: o, name: args[0], out: c.OutOrStdout(), notes: c.ErrOrStderr(), leave: leave, filter: stream.Filter{Level: stream.Live}}
	in, _ := c.InOrStdin().(*os.File)
	fd := int(in.Fd())
	interactive := term.IsTerminal(fd)
	if err := s.open(ctx, interactive); err != nil {
		return err
	}
	if interactive {
		restore, err := s.makeRaw(fd)
		if err != nil {
			return err
		}
		defer restore()
		s.note("console of %s; at the start of a line, %s. leaves and %[2]s? helps", s.name, o.escape)
		go s.readKeys(ctx, in)
	} else if !o.readOnly {
		go func() { leave(s.readPipe(ctx, c.InOrStdin())) }()
	}
	leave(s.follow(ctx))
	if err := context.Cause(ctx); !errors.Is(err, context.Canceled) {
		return err
	}
	return nil
}

// open enables the console if necessary, and connects.
func (s *consoleSession) open(ctx context.Context, interactive bool) error {
	var mode stream.Mode
	switch {
	case s.readOnly:
		mode = stream.Read
	case s.steal:
		mode = stream.Steal
	case !interactive:
		mode = stream.Write
	}
	status, err := s.api.ConsoleStatus(ctx, s.name)
	if err == nil && status.State == stream.Disabled {
		if s.readOnly || !status.MayWrite {
			return fmt.Errorf("the console of %s is disabled: an operator enables it with \"ferrite console %[1]s --enable\"", s.name)
		}
		s.note("enabling the console of %s", s.name)
		err = s.switchConsole(ctx, s.name, true)
	}
	if err == nil {
		s.status.Mode = mode
		s.conn, err = s.api.Console(ctx, s.name, client.ConsoleOptions{Mode: mode})
	}
	return err
}

func (s *consoleSession) makeRaw(fd int) (restore func(), err error) {
	cooked, err := term.MakeRaw(fd)
	restore = func() {
		if ui.IsTerminal(s.out) {
			fmt.Fprint(s.out, resetTerminal)
		}
		_ = term.Restore(fd, cooked) // fails only if the terminal is gone
	}
	s.suspend = func() {
		restore()
		stopProcess()
		_, _ = term.MakeRaw(fd)
	}
	return restore, err
}

// follow shows events, and reconnects where it left off.
func (s *consoleSession) follow(ctx context.Context) error {
	for conn := s.conn; ; {
		e, err := conn.Next()
		if err == nil {
			s.show(e)
			if e.InputLost && !s.lastPiped().IsZero() {
				return errInputLost
			}
			continue
		}
		conn.Close()
		if ctx.Err() == nil && client.Status(err) == 0 {
			if time.Since(s.lastPiped()) < pipedAtRisk {
				return fmt.Errorf("%w: %w", ErrGone, errInputLost)
			}
			conn, err = s.reconnect(ctx, conn.Position())
		}
		switch status := client.Status(err); {
		case status == http.StatusUnauthorized || status == http.StatusForbidden:
			return err
		case err != nil:
			return fmt.Errorf("%w: %s", ErrGone, err.Error()) // not wrapped: the hints for a first request do not fit
		}
	}
}

func (s *consoleSession) reconnect(ctx context.Context, from stream.Position) (conn *client.Console, err error) {
	var mode stream.Mode
	s.locked(func() { s.conn, s.status.State, mode = nil, stream.Opening, s.status.Mode })
	s.note("lost the API, reconnecting; what you typed last may not have arrived")
	for began := time.Now(); ; {
		time.Sleep(250 * time.Millisecond)
		conn, err = s.api.Console(ctx, s.name, client.ConsoleOptions{Mode: mode, From: from})
		if err == nil || client.Status(err)/100 == 4 || ctx.Err() != nil || time.Since(began) > reconnectTime {
			s.locked(func() { s.conn = conn })
			return conn, err
		}
	}
}

func (s *consoleSession) locked(fn func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	fn()
}

func (s *consoleSession) lastPiped() (t time.Time) {
	s.locked(func() { t = s.piped })
	return t
}

func (s *consoleSession) show(e stream.Event) {
	var before stream.Status
	var quiet bool
	s.locked(func() {
		if before, quiet = s.status, s.quiet; e.Status != nil {
			s.status = *e.Status
		}
		if !s.raw {
			e.Data = s.filter.Append(nil, e.Data)
		}
	})
	s.write(e.Data)
	switch {
	case quiet:
	case e.Text != "":
		s.note("%s", e.Text)
	case e.Status == nil:
	case before.State == "" && e.State == stream.Open && e.Mode == stream.Write && e.ViewerCount == 1:
	case e.State != before.State || e.Mode != before.Mode || e.Reason != before.Reason:
		s.note("%s", describeConsole(*e.Status))
	}
}

func (s *consoleSession) write(b []byte) {
	if len(b) == 0 {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.midLine, s.active = b[len(b)-1] != '\n', time.Now()
	if _, err := s.out.Write(b); err != nil {
		s.leave(err)
	}
}

// note prints a line that is not the machine's.
func (s *consoleSession) note(format string, args ...any) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.midLine {
		fmt.Fprint(s.notes, "\r\n")
	}
	s.midLine = false
	fmt.Fprint(s.notes, ui.PaletteFor(s.notes).Paint(ui.Dim, "[ferrite: "+ui.Plain(fmt.Sprintf(format, args...))+"]"), "\r\n")
}

func describeConsole(s stream.Status) string {
	text := "the line is " + string(s.State)
	if s.Conductor != "" {
		text += " on " + s.Conductor
	}
	if s.Reason != "" {
		text += ": " + s.Reason
	}
	if s.Mode == stream.Read {
		text += "; you are read-only"
	}
	if s.ViewerCount > 1 {
		text += fmt.Sprintf("; %d viewers", s.ViewerCount)
	}
	return text
}

// transmit drops a command while there is no connection: typing it later could surprise.
func (s *consoleSession) transmit(c stream.Command) error {
	var conn *client.Console
	if s.locked(func() { conn = s.conn }); conn == nil {
		return ErrGone
	}
	if c.Type != stream.InputCommand {
		return conn.Send(c)
	}
	_, err := conn.Write(c.Data)
	return err
}

// await polls a condition under the lock.
func (s *consoleSession) await(ctx context.Context, condition func() bool) (met bool) {
	for s.locked(func() { met = condition() }); !met && ctx.Err() == nil; s.locked(func() { met = condition() }) {
		time.Sleep(20 * time.Millisecond)
	}
	return met
}

// readPipe types its input, with each line ended as the Enter key does.
func (s *consoleSession) readPipe(ctx context.Context, in io.Reader) (err error) {
	buf := make([]byte, 1024)
	for n, last := 0, byte(0); err == nil; {
		n, err = in.Read(buf)
		var keys []byte
		for _, c := range buf[:n] {
			if c != '\n' {
				keys = append(keys, c)
			} else if last != '\r' {
				keys = append(keys, '\r')
			}
			last = c
		}
		limit, cancel := context.WithTimeout(ctx, reconnectTime)
		open := s.await(limit, func() bool { return s.status.State == stream.Open })
		cancel()
		if len(keys) > 0 {
			s.locked(func() { s.piped = time.Now() })
		}
		if !open || ctx.Err() != nil || s.transmit(stream.Command{Type: stream.InputCommand, Data: keys}) != nil {
			return fmt.Errorf("%w: the rest of the input was not typed", ErrGone)
		}
	}
	if !errors.Is(err, io.EOF) {
		return err
	}
	ended := time.Now()
	s.await(ctx, func() bool { return min(time.Since(ended), time.Since(s.active)) >= s.linger })
	return nil
}
