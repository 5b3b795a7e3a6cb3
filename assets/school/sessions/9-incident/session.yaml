session: 9
day: 3
minutes: 180
shape: platform
timing: { warmUp: 5, review: 10, breaks: 15 }
title: { en: Leading an incident, ar: إدارة حادثة }
goal:
  en: You can lead a team through an outage, bring back the service and its data, and write a report that others learn from.
  ar: تستطيع أن تقود فريقًا خلال انقطاع، وأن تعيد الخدمة وبياناتها، وأن تكتب تقريرًا يتعلم منه غيرك.
sections: [detect, roles, updates, service-first, cache-down, broken-cluster, flushall, over, report]
study: [lost-data, runbook]
review:
  - ask:
      en: Which comes first in an outage, the cause or the service?
      ar: أيهما أولًا عند الانقطاع، السبب أم الخدمة؟
    answer:
      en: The service. Save the logs and other evidence, and look for the root cause afterwards.
      ar: الخدمة. احفظ السجلات وبقية الآثار، وابحث عن السبب الجذري بعد ذلك.
  - ask: { en: Who changes servers during an incident?, ar: من يغيّر الخوادم أثناء الحادثة؟ }
    answer:
      en: Only the responder whom the commander has given that task, after announcing the change.
      ar: المنفّذ الذي كلّفه القائد بذلك وحده، بعد أن يعلن ما سيغيّره.
  - ask:
      en: Why does a replica not protect you against `FLUSHALL`?
      ar: لماذا لا تحميك عقدة replica من `FLUSHALL`؟
    answer:
      en: It repeats every write of its primary, including that one. You need a backup, and the writes that were saved after it.
      ar: لأنها تكرر كل كتابات عقدة primary، ومنها هذا الأمر. فأنت تحتاج إلى نسخة احتياطية وإلى الكتابات المحفوظة بعدها.
  - ask: { en: What makes an action item in a report useful?, ar: ما الذي يجعل الإجراء في التقرير نافعًا؟ }
    answer:
      en: It changes the system, and it has one owner and a date.
      ar: أن يغيّر شيئًا في النظام، وأن يكون له مسؤول واحد وموعد.
sources:
  - https://sre.google/sre-book/managing-incidents/
  - https://sre.google/sre-book/postmortem-culture/
  - https://redis.io/docs/latest/commands/cluster-failover/
  - https://redis.io/docs/latest/operate/oss_and_stack/management/persistence/
  - https://www.mongodb.com/docs/manual/core/replica-set-rollbacks/
