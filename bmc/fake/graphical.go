// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package fake

import (
	"cmp"
	"image"
	"image/color"
	"io"
	"slices"

	"golang.org/x/image/font"
	"golang.org/x/image/font/basicfont"
	"golang.org/x/image/math/fixed"

	"ferrite/bmc"
	"ferrite/bmc/internal/rfb"
	"ferrite/node"
)

// GraphicalSkills are those of console interface fake-graphical.
var GraphicalSkills = node.Skills{Kinds: []string{"console"}, Pretends: true, Graphical: true}

// Graphical makes the driver of console interface fake-graphical. It starts, stops and fails as the fake console does.
func Graphical(cfg Config) *bmc.Driver {
	return &bmc.Driver{Skills: &GraphicalSkills, Console: New(cfg).Console, Screen: screen{}}
}

type screen struct{}

// ServeScreen shows the node's name and states, and echoes the viewer's keys.
func (screen) ServeScreen(viewer io.ReadWriteCloser, current func() *node.Node, readOnly bool) error {
	n := current()
	return rfb.Serve(viewer, cmp.Or(n.Name, n.UUID), &display{current: current, readOnly: readOnly})
}

const (
	screenWidth, screenHeight = 640, 400
	screenZoom                = 2 // of the font
	maxTyped                  = 38

	keyBackspace, keyReturn = 0xff08, 0xff0d
)

// screenColours are the background while the machine is off, the one while it is on, and the text.
var screenColours = color.Palette{color.Black, color.RGBA{R: 0x12, G: 0x3a, B: 0x6b, A: 0xff}, color.White}

// display is one viewer's screen.
type display struct {
	current  func() *node.Node
	readOnly bool
	typed    string
	lines    []string // what picture shows
	picture  *image.Paletted
}

// Press edits the line at the prompt.
func (d *display) Press(keysym uint32) {
	switch {
	case d.readOnly:
	case keysym == keyReturn:
		d.typed = ""
	case keysym == keyBackspace && d.typed != "":
		d.typed = d.typed[:len(d.typed)-1]
	case keysym >= ' ' && keysym <= '~' && len(d.typed) < maxTyped:
		d.typed += string(rune(keysym))
	}
}

// Picture paints again only when the text has changed.
func (d *display) Picture() *image.Paletted {
	n := d.current()
	lines := []string{n.Name, n.UUID, "", cmp.Or(string(n.PowerState), "power unknown"), string(n.ProvisionState), "", "> " + d.typed + "_"}
	if !slices.Equal(lines, d.lines) {
		d.lines, d.picture = lines, paint(lines, n.PowerState == node.PowerOn)
	}
	return d.picture
}

func paint(lines []string, on bool) *image.Paletted {
	const margin, lineHeight = 16, 18
	text := image.NewAlpha(image.Rect(0, 0, screenWidth/screenZoom, screenHeight/screenZoom))
	for i, line := range lines {
		pen := font.Drawer{Dst: text, Src: image.Opaque, Face: basicfont.Face7x13, Dot: fixed.P(margin, margin+(i+1)*lineHeight)}
		pen.DrawString(line)
	}
	picture := image.NewPaletted(image.Rect(0, 0, screenWidth, screenHeight), screenColours)
	for i := range picture.Pix {
		if text.AlphaAt(i%screenWidth/screenZoom, i/screenWidth/screenZoom).A > 0 {
			picture.Pix[i] = 2
		} else if on {
			picture.Pix[i] = 1
		}
	}
	return picture
}
