// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package console

import (
	"bufio"
	"bytes"
	"context"
	"io"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"time"
	"unicode"

	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/console/stream"
	"ferrite/node"
)

// The letters are conman's.
const (
	escapeKeys = ".?/BFIJLMPQRZ"
	escapeHelp = `  &.  leave            &?  this help       &&  type the character itself
  &B  send a break     &P  power menu      &R  reopen the line
  &M  read only        &J  type again      &F  steal the console
  &L  recent output    &/  search          &I  who is here
  &Q  markers on/off   &Z  suspend
`
	conserverLeave = "\x05c." // Ctrl-E c . leaves conserver and goconserver
	recentLines    = 40
)

// escaper separates escapes from the keys that go to the machine.
type escaper struct {
	escape  byte
	midLine bool
	held    string // the beginning of an escape
}

// feed takes one key. It returns the keys to send, or one of escapeKeys.
func (e *escaper) feed(key byte) (send []byte, command byte) {
	keys, upper := e.held+string([]byte{key}), byte(unicode.ToUpper(rune(key&0x7f)))
	e.held = ""
	switch escaped := len(keys) == 2 && keys[0] == e.escape; {
	case e.midLine:
	case keys == conserverLeave:
		return nil, '.'
	case escaped && key == e.escape:
		keys = keys[1:]
	case escaped && key <= unicode.MaxASCII && strings.IndexByte(escapeKeys, upper) >= 0:
		return nil, upper
	case len(keys) == 1 && key == e.escape, strings.HasPrefix(conserverLeave, keys):
		e.held = keys
		return nil, 0
	}
	e.midLine = strings.IndexByte("\r\n\x03\x04\x15", key) < 0 // Ctrl-C, Ctrl-D and Ctrl-U also leave an empty line
	return []byte(keys), 0
}

func (s *consoleSession) readKeys(ctx context.Context, terminal io.Reader) {
	defer s.leave(nil)
	in, e := bufio.NewReader(terminal), escaper{escape: s.escape[0]}
	var keys []byte
	for key, err := in.ReadByte(); err == nil; key, err = in.ReadByte() {
		send, command := e.feed(key)
		if keys = append(keys, send...); command != 0 || in.Buffered() == 0 {
			_ = s.transmit(stream.Command{Type: stream.InputCommand, Data: keys}) // follow reports a lost connection
			keys = keys[:0]
		}
		if err := s.runEscape(ctx, command, in); err != nil {
			s.note("%v", err)
		}
	}
}

func (s *consoleSession) runEscape(ctx context.Context, command byte, in io.ByteReader) error {
	switch command {
	case '.':
		s.leave(nil)
	case '?':
		s.writeText(strings.ReplaceAll(escapeHelp, "&", s.escape))
	case 'B':
		return s.transmit(stream.Command{Type: stream.BreakCommand})
	case 'R':
		return s.transmit(stream.Command{Type: stream.ReopenCommand})
	case 'M', 'J', 'F':
		return s.transmit(stream.Command{Type: stream.ModeCommand, Mode: map[byte]stream.Mode{'M': stream.Read, 'J': stream.Write, 'F': stream.Steal}[command]})
	case 'I':
		var status stream.Status
		s.locked(func() { status = s.status })
		s.note("%s: %s", s.name, describeConsole(status))
		for _, v := range status.Viewers {
			s.note("%s may %s", v.User, v.Mode)
		}
	case 'Q':
		s.locked(func() { s.quiet = !s.quiet })
		s.note("markers are %s", map[bool]string{false: "on", true: "off"}[s.quiet])
	case 'Z':
		s.suspend()
	case 'L':
		return s.showRecent(ctx, stream.Query{Lines: recentLines})
	case '/':
		if text := s.prompt(in, "search the recording for: "); text != "" {
			return s.showRecent(ctx, stream.Query{Grep: text, Since: s.start()})
		}
	case 'P':
		return s.powerMenu(ctx, in)
	}
	return nil
}

func (s *consoleSession) writeText(text string) {
	s.write([]byte(strings.ReplaceAll("\n"+text, "\n", "\r\n")))
}

// prompt reads a line that the machine does not get. Any other control key than Enter and Backspace cancels it.
func (s *consoleSession) prompt(in io.ByteReader, question string) string {
	s.writeText(question)
	defer s.writeText("")
	var line []byte
	for {
		switch key, err := in.ReadByte(); {
		case key == '\r' || key == '\n':
			return string(line)
		case key == '\b' || key == 0x7f:
			if runes := bytes.Runes(line); len(runes) > 0 {
				line = []byte(string(runes[:len(runes)-1]))
				s.write([]byte("\b \b"))
			}
		case err != nil || key < ' ':
			return ""
		default:
			line = append(line, key)
			s.write([]byte{key})
		}
	}
}

func (s *consoleSession) showRecent(ctx context.Context, q stream.Query) error {
	list, err := s.api.Consoles(ctx, s.name, q)
	var text strings.Builder
	printMatches(&text, &text, list.Consoles)
	for _, c := range list.Consoles {
		text.WriteString(strings.Join(c.Lines, "\n"))
	}
	if s.writeText(text.String()); err == nil && text.Len() == 0 {
		s.note("nothing found")
	}
	return err
}

func (s *consoleSession) powerMenu(ctx context.Context, in io.ByteReader) error {
	choices := map[string]node.PowerState{"on": node.PowerOn, "off": node.PowerOff, "reboot": "rebooting", "soft off": "soft power off"}
	target, ok := choices[s.prompt(in, "power of "+ui.Plain(s.name)+" (on, off, reboot, soft off): ")]
	if !ok {
		s.note("the power was not changed")
		return nil
	}
	s.note("requesting %q", target)
	return s.api.SetPower(ctx, s.name, target, 0)
}

// stopProcess does what Ctrl-Z does in a cooked terminal.
func stopProcess() {
	resumed := make(chan os.Signal, 1)
	signal.Notify(resumed, syscall.SIGCONT)
	defer signal.Stop(resumed)
	_ = syscall.Kill(os.Getpid(), syscall.SIGTSTP)
	select {
	case <-resumed:
	case <-time.After(time.Second): // without job control the signal is ignored
	}
}
