// The tabs of the Readiness screen, as its address names them.

export const READINESS_TABS = ['scorecard', 'security', 'roadmap', 'provisioning', 'road'] as const;
