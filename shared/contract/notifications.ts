import { z } from 'zod';
import { defineRpcCall, EmptyInput, defineRpcStream } from './define.ts';
import { AlertRule, ALERTS_TABLES, type AlertsState } from '../model/alerting/alert.ts';
import { NOTIFICATION_CHANNELS } from '../model/schedule.ts';
import {
  NOTIFICATIONS_TABLES,
  NotificationSecrets,
  NotificationSettings,
  type NotificationsState,
} from '../model/alerting/notification.ts';
import type { BuiltInAlert } from '../model/health.ts';

export const notificationsContract = {
  'notifications.watch': defineRpcStream<NotificationsState>()(EmptyInput, NOTIFICATIONS_TABLES),
  /** An empty secret takes the known one away, a missing one keeps it. */
  'notifications.save': defineRpcCall<null>()(
    'write',
    z.strictObject({ settings: NotificationSettings, secrets: NotificationSecrets }),
  ),
  /** Sends a made-up result. Rejects with what is wrong. */
  'notifications.test': defineRpcCall<null>()('write', z.strictObject({ channel: z.enum(NOTIFICATION_CHANNELS) })),
};

/** What people are told of the servers: what is open, who sees to it, and their own rules. */
export const alertsContract = {
  'alerts.watch': defineRpcStream<AlertsState>()(EmptyInput, ALERTS_TABLES),
  'alerts.builtIn': defineRpcCall<readonly BuiltInAlert[]>()('read', EmptyInput),
  /** Acknowledges one alert, or without `alertId` all of the connection: they no longer repeat or escalate. Throws `not_found` if none is open. */
  'alerts.answer': defineRpcCall<null>()(
    'read',
    z.strictObject({ profileId: z.string().max(100), alertId: z.string().max(1000).optional() }),
  ),
  'alerts.saveRule': defineRpcCall<null>()('write', z.strictObject({ rule: AlertRule })),
  'alerts.removeRule': defineRpcCall<null>()('write', z.strictObject({ id: AlertRule.shape.id })),
};
