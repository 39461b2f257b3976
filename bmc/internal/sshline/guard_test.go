// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sshline

import (
	"fmt"
	"io"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestAPublishedQuitKeyIsDropped(t *testing.T) { // S23
	const supermicro = "press <Enter>, <Esc>, and then <T> to terminate session"
	for _, c := range []struct{ published, typed, want string }{
		{"Ctrl+]", "a\x1db", "ab"},
		{"Press <CTRL>-<x> to exit", "a\x18b", "ab"},
		{`^\`, "a\x1cb", "ab"},
		{"Press 'ESC (' to return", "(\x1b(", "(\x1b"},
		{"Press ~. to exit console", "a~.\r~.", "a~.\r~"},
		{supermicro, "a\x1btop", "a\x1btop"},
		{supermicro, "\x1bTa\n\x1b\x1bt", "\x1ba\n\x1b\x1b"},
	} {
		g := newGuard(Shell{}, c.published)
		assert.Equal(t, c.want, string(g.filter.append(nil, []byte(c.typed))), c.published)
	}
}

// attachTo returns a line whose console runs a second after the sign. The echo of its command draws the prompt again.
func attachTo(t *testing.T, console func(io.WriteCloser)) (*rig, *Line) {
	r := &rig{shell: func(session io.ReadWriter) {
		fmt.Fprint(session, "\r\nbmc>")
		session.Read(make([]byte, MaxText))
		fmt.Fprint(session, "\rbmc>enter\x1b[K\r\nlogin:")
		time.Sleep(time.Second)
		console(session.(io.WriteCloser))
	}}
	l, err := r.attach(t, throughShell, false)
	require.NoError(t, err)
	require.Equal(t, 1, l.Write([]byte("x")))
	return r, l
}

func TestNoKeyPassesAfterAPromptWhateverFollows(t *testing.T) { // S23
	for _, rest := range []string{"", " Session closed.\r\n", "idle\r\x1b[4C", "\x1b[K\r\n"} {
		synctest.Test(t, func(t *testing.T) {
			r, l := attachTo(t, func(w io.WriteCloser) { fmt.Fprint(w, "\r\nbmc>", rest) })
			r.after(time.Second)
			assert.Zero(t, l.Write([]byte("x")), "%q", rest)
			assert.Contains(t, r.after(0), leftConsole)
		})
	}
}

func TestOutputAfterAPromptIsRecordedUntilItPauses(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const step = "\r\nbmc> step\r\n"
		r, _ := attachTo(t, func(w io.WriteCloser) {
			for range 9 {
				fmt.Fprint(w, step)
				time.Sleep(time.Second)
			}
		})
		assert.Equal(t, "login:"+strings.Repeat(step, 9)+"["+leftConsole+"]", r.after(time.Minute))
	})
}

func TestASessionThatTheBMCEndsDoesNotLinger(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r, _ := attachTo(t, func(w io.WriteCloser) { w.Close() })
		assert.Contains(t, r.after(time.Minute), "has ended")
		assert.False(t, r.mayLinger.Load())
	})
}
