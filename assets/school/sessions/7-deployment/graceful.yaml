minutes: 6
lights: [apps]
title: { en: Shutting down gracefully, ar: الإيقاف المنظَّم }
text:
  en: |
    Draining protects you when everybody follows the procedure. The application should also protect itself, because processes are restarted for other reasons too.

    A process manager stops a program by sending it a **signal**. systemd and Kubernetes send `SIGTERM`, and pm2 sends `SIGINT`. If the program has not exited after a grace period, they send `SIGKILL`, which ends it at once. In a **graceful shutdown**, the program reacts to the first signal: it stops accepting connections, finishes the requests in flight, closes its database connections, and exits.

    ::picture grace

    The example starts a small server twice, and stops it while it is working on an order. The first time it cuts its connections, as a killed process does. The second time it calls `server.close()`, which waits.

    ::example two-endings

    The abrupt stop fails the request, and the graceful one completes it. In your application, call `server.close()` from a handler for both signals, and close the Redis and MongoDB clients after it has finished.
  ar: |
    يحميك إخراج الخادم من الخدمة ما دام الجميع يتبعون الإجراء. لكن على التطبيق أن يحمي نفسه أيضًا، لأن العمليات يُعاد تشغيلها لأسباب أخرى.

    يوقف مدير العمليات البرنامج بإرسال **إشارة** (signal) إليه. يرسل systemd وKubernetes الإشارة `SIGTERM`، ويرسل pm2 الإشارة `SIGINT`. فإن لم ينتهِ البرنامج خلال مهلة محددة أُرسلت إليه `SIGKILL` التي تنهيه في الحال. وفي **الإيقاف المنظَّم** (graceful shutdown) يستجيب البرنامج للإشارة الأولى، فيكفّ عن قبول الاتصالات، ويكمل الطلبات الجارية، ويغلق اتصالاته بقواعد البيانات، ثم ينتهي.

    ::picture grace

    يشغّل المثال خادمًا صغيرًا مرتين، ويوقفه وهو يعالج طلب شراء. في المرة الأولى يقطع اتصالاته كما يحدث لعملية أُنهيت قسرًا، وفي الثانية يستدعي `server.close()` الذي ينتظر.

    ::example two-endings

    الإيقاف المفاجئ أفشل الطلب، والمنظَّم أكمله. وفي تطبيقك استدعِ `server.close()` من معالج للإشارتين، وأغلق عميلَي Redis وMongoDB بعد انتهائه.
mistake:
  en: Leaving the grace period shorter than the slowest request. pm2 waits only 1.6 seconds by default, so raise its `kill_timeout`.
  ar: ترك المهلة أقصر من أبطأ طلب. فبرنامج pm2 لا ينتظر افتراضيًا إلا 1.6 ثانية، فارفع `kill_timeout` فيه.
slides:
  - picture: grace
    say:
      en: At the first **signal**, stop accepting connections, finish the requests in flight, close the database connections, and exit.
      ar: عند أول **إشارة** توقف عن قبول الاتصالات، وأكمل الطلبات الجارية، وأغلق اتصالات قواعد البيانات، ثم اخرج.
  - example: two-endings
    title: { en: Two ways to stop, ar: طريقتان للإيقاف }
    say:
      en: A server is stopped in the middle of an order. `server.close()` waits for it, and a kill does not.
      ar: يُوقَف خادم وهو يعالج طلب شراء. ينتظره `server.close()`، ولا ينتظره الإنهاء القسري.
notes:
  en: Ask why the database connections are closed last. The requests in flight still need them. Then ask whether a program can handle SIGKILL. It cannot.
  ar: اسأل لماذا تُغلق اتصالات قواعد البيانات في النهاية. لأن الطلبات الجارية ما زالت تحتاج إليها. ثم اسأل هل يستطيع البرنامج معالجة SIGKILL. لا يستطيع.
pictures:
  grace:
    caption:
      en: The shutdown must fit into the grace period, which ends with SIGKILL.
      ar: يجب أن يكتمل الإيقاف ضمن المهلة التي تنتهي بالإشارة SIGKILL.
    bars:
      - label: { en: Process manager, ar: مدير العمليات }
        parts:
          - { size: 10, say: { en: Grace period, ar: المهلة }, tone: muted }
          - { size: 2, say: SIGKILL, tone: bad }
      - label: { en: Application, ar: التطبيق }
        parts:
          - { size: 5, say: { en: Finishes requests, ar: يكمل الطلبات }, tone: good }
          - { size: 3, say: { en: Closes clients, ar: يغلق الاتصالات }, tone: good }
          - { size: 4 }
examples:
  two-endings:
    js: |
      const { createServer } = await import('node:http');
      const { once } = await import('node:events');

      for (const isGraceful of [false, true]) {
        const server = createServer(async (request, response) => {
          await sleep(100);
          response.end('order saved');
        }).listen(0, '127.0.0.1');
        await once(server, 'listening');

        const result = fetch(`http://127.0.0.1:${server.address().port}`, { method: 'POST' })
          .then((response) => response.text())
          .catch(() => 'connection lost');
        await once(server, 'request');

        server.close();
        if (!isGraceful) server.closeAllConnections();
        console.log(isGraceful ? 'graceful:' : 'abrupt:', await result);
      }
    expect: ['^abrupt: connection lost', '^graceful: order saved']
