// Connects a command to temporary files instead of pipes. Go would copy to and from a pipe in a
// goroutine that waits in real time, while Wait keeps the turn and the clock stands still.

package exec

import (
	"io"
	"os"
)

func (c *Cmd) faultlabTemporaryFile() (*os.File, error) {
	file, err := os.CreateTemp("", "command-")
	if err != nil {
		return nil, err
	}
	c.parentIOPipes = append(c.parentIOPipes, file)
	return file, os.Remove(file.Name())
}

// faultlabInput returns a file with everything that the command's Stdin provides.
func (c *Cmd) faultlabInput() (*os.File, error) {
	file, err := c.faultlabTemporaryFile()
	if err == nil {
		_, err = io.Copy(file, c.Stdin)
	}
	if err == nil {
		_, err = file.Seek(0, io.SeekStart)
	}
	return file, err
}

// faultlabOutput returns a file whose content is copied to w when the command has exited.
func (c *Cmd) faultlabOutput(w io.Writer) (*os.File, error) {
	file, err := c.faultlabTemporaryFile()
	c.faultlabCopies = append(c.faultlabCopies, func() {
		io.Copy(w, io.NewSectionReader(file, 0, 1<<62))
	})
	return file, err
}

func (c *Cmd) faultlabCopyOutput() {
	for _, copyOutput := range c.faultlabCopies {
		copyOutput()
	}
}
