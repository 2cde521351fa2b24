/** The prefix of the IDs of the faults that a page's user adds. The number of the move follows. */
export const MOVE_ID = 'move-';
