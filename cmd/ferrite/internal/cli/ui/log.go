// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ui

import (
	"bytes"
	"context"
	"io"
	"log/slog"
	"strconv"
	"strings"
	"sync"
)

// LogFormat returns the maker of handlers for lines that end up in out. The format is "json", "text", or else text only on a terminal.
// replace is the ReplaceAttr of JSON lines, and may be nil.
func LogFormat(out io.Writer, format string, level slog.Leveler, replace func([]string, slog.Attr) slog.Attr) func(io.Writer) slog.Handler {
	automatic := format != "json" && IsTerminal(out)
	if format == "text" || automatic {
		colour := PaletteFor(out)
		return func(w io.Writer) slog.Handler { return NewTextHandler(w, level, colour) }
	}
	return func(w io.Writer) slog.Handler {
		return slog.NewJSONHandler(w, &slog.HandlerOptions{Level: level, ReplaceAttr: replace})
	}
}

// textHandler is a human-readable slog.Handler: "15:04:05 WARN message key=value".
type textHandler struct {
	mu     *sync.Mutex // guards w
	w      io.Writer
	level  slog.Leveler
	colour Palette
	prefix string // of the open group, with its dot
	attrs  string // of With, ready to print
}

// NewTextHandler returns a handler that writes readable lines.
func NewTextHandler(w io.Writer, level slog.Leveler, colour Palette) slog.Handler {
	return &textHandler{mu: &sync.Mutex{}, w: w, level: level, colour: colour}
}

// Enabled reports whether a level is shown.
func (c *textHandler) Enabled(_ context.Context, l slog.Level) bool { return l >= c.level.Level() }

// levelColours are by name; others have none.
var levelColours = map[string]string{"DEBUG": Dim, "INFO": Green, "WARN": Yellow, "ERROR": Red}

// Handle writes one line.
func (c *textHandler) Handle(_ context.Context, r slog.Record) error {
	var b bytes.Buffer
	b.WriteString(c.colour.Paint(Dim, r.Time.Format("15:04:05")) + " ")
	level := r.Level.String()
	b.WriteString(c.colour.Paint(levelColours[level], level) + strings.Repeat(" ", max(0, 5-len(level))) + " ")
	b.WriteString(Plain(r.Message) + c.attrs)
	r.Attrs(func(a slog.Attr) bool { b.WriteString(c.pair(c.prefix, a)); return true })
	b.WriteByte('\n')
	c.mu.Lock()
	defer c.mu.Unlock()
	_, err := c.w.Write(b.Bytes())
	return err
}

// pair is " key=value", quoted when it must be; a group is flattened.
func (c *textHandler) pair(prefix string, a slog.Attr) string {
	v := a.Value.Resolve()
	if v.Kind() == slog.KindGroup {
		if a.Key != "" {
			prefix += a.Key + "."
		}
		s := ""
		for _, g := range v.Group() {
			s += c.pair(prefix, g)
		}
		return s
	}
	if a.Equal(slog.Attr{}) {
		return ""
	}
	text := v.String()
	if text == "" || strings.ContainsAny(text, " =\"\t\r\n\x1b") || Plain(text) != text {
		text = strconv.Quote(text)
	}
	return " " + c.colour.Paint(Dim, prefix+a.Key+"=") + text
}

// WithAttrs keeps attributes for all further lines.
func (c *textHandler) WithAttrs(attrs []slog.Attr) slog.Handler {
	d := *c
	for _, a := range attrs {
		d.attrs += c.pair(c.prefix, a)
	}
	return &d
}

// WithGroup puts further keys under a name.
func (c *textHandler) WithGroup(name string) slog.Handler {
	if name == "" {
		return c
	}
	d := *c
	d.prefix += name + "."
	return &d
}
