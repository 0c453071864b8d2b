package listeners

import (
	"fmt"

	"github.com/conclave-voice/conclave/callflow/browser/chatfiles"
	"github.com/conclave-voice/conclave/conference/textlog"
)

const maxChatFileSpace = 64 << 10 // MiB; each may be an open file

// ChatFiles are the limits of the files in meetings' chats, in MiB.
type ChatFiles struct{ Size, Space int }

// DefaultChatFiles lets a customer have two meetings with full chats at a node.
func DefaultChatFiles() ChatFiles { return ChatFiles{Size: 25, Space: 2048} }

func (c ChatFiles) check() error {
	if most := textlog.MaxFileSize >> 20; c.Size < 0 || c.Size > most {
		return fmt.Errorf("--chat-file-size %d: write 1 to %d, or 0 for no files", c.Size, most)
	}
	if least := c.Size * chatfiles.Shares; c.Space < least || c.Space > maxChatFileSpace {
		return fmt.Errorf("--chat-file-space %d: write %d to %d, so that a file of --chat-file-size fits into a customer's share",
			c.Space, least, maxChatFileSpace)
	}
	return nil
}

// Config returns the limits for a directory, on whose disk minFree MiB are to stay free.
func (c ChatFiles) Config(dir string, minFree int) chatfiles.Config {
	return chatfiles.Config{MaxSize: int64(c.Size) << 20, Space: int64(c.Space) << 20, MinFree: int64(minFree) << 20, Dir: dir}
}
