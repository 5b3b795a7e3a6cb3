session: 1
day: 1
minutes: 120
shape: platform
timing: { warmUp: 0, review: 10, breaks: 10 }
title: { en: The platform at a glance, ar: المنصة في نظرة واحدة }
goal:
  en: You can name every part of the platform, follow a request through it, and say what a visitor notices when a part stops.
  ar: تستطيع أن تسمّي كل جزء في المنصة، وأن تتبع طلبًا عبرها، وأن تقول ماذا يلاحظ الزائر حين يتوقف جزء منها.
sections:
  [request, way-in, data, redis, copies, one-request, what-to-cache, figures, availability, console, from-memory]
study: []
review:
  - ask: { en: 'Why can any application server answer any visitor?', ar: لماذا يستطيع أي خادم تطبيق أن يجيب أي زائر؟ }
    answer:
      en: They run the same code and keep nothing that matters. The data is in MongoDB and Redis.
      ar: لأنها تشغّل الكود نفسه ولا تحتفظ بشيء مهم. البيانات في MongoDB وRedis.
  - ask: { en: 'The cache is suddenly empty. What happens?', ar: فرغ الـ cache فجأة. ماذا يحدث؟ }
    answer:
      en: No order is lost, but every read goes to MongoDB. Responses are slower until the cache has filled again.
      ar: لا يضيع أي طلب شراء، لكن كل قراءة تذهب إلى MongoDB، فتبطؤ الردود إلى أن يمتلئ الـ cache من جديد.
  - ask: { en: 'What is a failover?', ar: ما الـ failover؟ }
    answer:
      en: A replica or a secondary takes the place of its primary.
      ar: أن تحلّ عقدة replica أو عضو secondary محل الـ primary.
  - ask:
      { en: 'Why is latency reported as p95 and not as an average?', ar: لماذا يُذكر زمن الاستجابة بقيمة p95 لا بالمتوسط؟ }
    answer:
      en: Many fast responses hide a few very slow ones in the average. A percentile shows what the unlucky visitors experience.
      ar: لأن الردود السريعة الكثيرة تخفي في المتوسط ردودًا قليلة شديدة البطء، أما p95 فتبيّن ما يلقاه الزوار الأقل حظًا.
sources:
  - https://nginx.org/en/docs/http/load_balancing.html
  - https://redis.io/docs/latest/operate/oss_and_stack/management/replication/
  - https://www.mongodb.com/docs/manual/replication/
