export const RECORDED_EVENTS: Readonly<Record<string, number>> = {};
